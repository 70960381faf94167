(ns jepsen.balsa.judge
  "Judges the histories that `balsa chaos --out DIRECTORY` writes with Knossos, Elle
  and Jepsen's checkers, and compares each verdict with that of the harness."
  (:require [clojure.edn :as edn]
            [clojure.java.io :as io]
            [clojure.pprint :refer [pprint]]
            [clojure.string :as str]
            [jepsen.balsa.judge.workloads :as workloads]
            [unilog.config :as unilog]))

(defn read-ops
  "Reads the client operations of a history file."
  [file]
  (with-open [reader (io/reader file)]
    (into [] (comp (map edn/read-string) (filter (comp int? :process))) (line-seq reader))))

(defn read-verdicts
  "Returns the harness's verdict for each workload. A history that has no verdict
  maps to :missing."
  [dir]
  (let [histories (keep #(second (re-matches #"(.+)\.edn" %)) (.list (io/file dir)))]
    (merge (into (sorted-map) (for [workload histories :when (not= "verdicts" workload)] [workload :missing]))
           (edn/read-string (slurp (io/file dir "verdicts.edn"))))))

(defn outcome
  "Compares the verdict of the harness with the verdict of the judge."
  [harness judge]
  (cond (not-every? #{:valid :invalid} [harness judge]) :undecided
        (= harness judge)                               :agree
        :else                                           :disagree))

(defn judge-workload
  [dir workload harness]
  (if-let [{:keys [by check]} (workloads/judges workload)]
    (let [ops     (read-ops (io/file dir (str workload ".edn")))
          result  (if (some #(= :ok (:type %)) ops)
                    (check ops)
                    {:valid? :unknown :error "No operation succeeded"})
          verdict (case (:valid? result) true :valid false :invalid :unknown)]
      {:by         by
       :operations (count (filter #(= :invoke (:type %)) ops))
       :verdict    verdict
       :outcome    (outcome harness verdict)
       :result     result})
    {:outcome :not-judged}))

(def row-format "%-15s %10s  %-10s %-8s %-12s %s%n")

(defn judge-directory!
  "Prints a row for each workload of a run, and returns the outcomes."
  [dir]
  (println dir)
  (printf row-format "workload" "operations" "harness" "judge" "by" "outcome")
  (vec (for [[workload harness] (read-verdicts dir)]
         (let [{:keys [by operations verdict outcome result]} (judge-workload dir workload harness)]
           (printf row-format workload (or operations "-") (name harness) (name (or verdict "-")) (or by "-")
                   (str/replace (name outcome) "-" " "))
           (when (#{:disagree :undecided} outcome)
             (binding [*print-length* 20]
               (pprint result)))
           (flush)
           outcome))))

(defn exit-status
  "Returns 1 for a disagreement, 2 if a verdict is unknown or nothing was judged,
  and 0 otherwise."
  [outcomes]
  (let [seen (set outcomes)]
    (cond (seen :disagree)                            1
          (or (seen :undecided) (not (seen :agree)))  2
          :else                                       0)))

(defn- fail!
  [message]
  (binding [*out* *err*]
    (println message))
  (System/exit 254))

(defn -main
  [& dirs]
  (when (empty? dirs)
    (fail! "Usage: lein judge DIRECTORY..."))
  (doseq [dir dirs :when (not (.isFile (io/file dir "verdicts.edn")))]
    (fail! (str dir " has no verdicts.edn; expected the --out directory of a finished run of balsa chaos")))
  (unilog/start-logging! {:level "warn" :console true})
  (let [runs   (mapv judge-directory! dirs)
        counts (frequencies (apply concat runs))]
    (printf "%d agree, %d disagree, %d undecided, %d not judged for lack of a model%n"
            (counts :agree 0) (counts :disagree 0) (counts :undecided 0) (counts :not-judged 0))
    (flush)
    (System/exit (let [statuses (set (map exit-status runs))]
                   (or (statuses 1) (statuses 2) 0)))))
