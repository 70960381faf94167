(ns jepsen.balsa
  "Builds tests from command-line options, and runs them."
  (:require [clojure.string :as str]
            [jepsen.balsa.checker :as balsa-checker]
            [jepsen.balsa.db :as db]
            [jepsen.balsa.nemesis :as nemesis]
            [jepsen.balsa.remote :as remote]
            [jepsen.balsa.ttl :as ttl]
            [jepsen.balsa.workload.append :as append]
            [jepsen.balsa.workload.expiry :as expiry]
            [jepsen.balsa.workload.queue :as queue]
            [jepsen.balsa.workload.register :as register]
            [jepsen.balsa.workload.set :as set]
            [jepsen.checker :as checker]
            [jepsen.cli :as cli]
            [jepsen.generator :as gen]
            [jepsen.tests :as tests]))

(def workloads
  "Maps names to functions that take options and return a map with a :client,
  a :generator, a :checker and possibly a :final-generator."
  {:append   append/workload
   :expiry   expiry/workload
   :queue    queue/workload
   :register register/workload
   :set      set/workload})

(def fault-suites
  "The combinations of faults that test-all runs."
  [#{:partition :clock}
   #{:kill :pause}
   #{:member :reshard}
   nemesis/faults])

(def final-time-limit
  "The time in seconds in which final reads must succeed."
  120)

(defn test-name
  [{:keys [workload nemesis read-consistency proxies ttls bug]}]
  (->> [(name workload)
        (if (seq nemesis) (str/join "," (sort (map name nemesis))) "none")
        read-consistency
        (when (pos? proxies) "proxies")
        (when ttls "ttls")
        bug]
       (remove nil?)
       (str/join " ")))

(defn generator
  "Runs the workload under faults, ends the faults, and makes the final reads."
  [opts workload package]
  (gen/phases
   (->> (:generator workload)
        (gen/stagger (/ (:rate opts)))
        (gen/nemesis (gen/phases (gen/sleep 5) (:generator package)))
        (gen/time-limit (:time-limit opts)))
   (gen/log "Ending all faults")
   (gen/nemesis (:final-generator package))
   (gen/log "Making final reads")
   (->> (:final-generator workload)
        (gen/time-limit final-time-limit)
        gen/clients)))

(defn balsa-test
  "Takes parsed options and returns a test."
  [opts]
  (let [workload ((workloads (:workload opts)) opts)
        db       (db/db)
        faults   {:db       db
                  :faults   (:nemesis opts)
                  :interval (:nemesis-interval opts)
                  :proxies  (:proxies opts)}
        package  (nemesis/package faults)]
    (merge tests/noop-test
           (dissoc opts :remote)
           {:skew-clocks? (contains? (:nemesis opts) :clock)}
           (when (= :namespaces (:remote opts))
             {:remote (remote/namespaces)})
           {:name      (test-name opts)
            :db        db
            :client    (:client workload)
            :nemesis   (:nemesis package)
            :generator (generator opts workload package)
            :plot      {:nemeses (:perf package)}
            :checker   (checker/compose
                        (merge {:clock    (checker/clock-plot)
                                :errors   (balsa-checker/expected-errors)
                                :faults   (nemesis/coverage-checker faults)
                                :perf     (checker/perf)
                                :stats    (checker/stats)
                                :workload (:checker workload)}
                               ;; The keys of the expiry workload have their own TTLs.
                               (when (and (:ttls opts) (not= :expiry (:workload opts)))
                                 {:ttls (ttl/checker)})))})))

(defn variants
  "Returns the options that differ between the tests of the workload with index i.
  With :pairwise, the read consistencies take turns with the fault suites, other
  than the suite of all faults."
  [{:keys [nemesis pairwise]} i]
  (let [suites (cond nemesis  [nemesis]
                     pairwise (pop fault-suites)
                     :else    fault-suites)]
    (if pairwise
      (map-indexed (fn [j mode] {:read-consistency mode :nemesis (suites (mod (- i j) (count suites)))})
                   (sort db/read-consistencies))
      (for [faults suites] {:nemesis faults}))))

(defn all-tests
  "Returns the tests of each workload that the options leave open."
  [opts]
  (for [_            (range (:test-count opts))
        [i workload] (map-indexed vector (keys workloads))
        :when        (= workload (:workload opts workload))
        variant      (variants opts i)]
    (balsa-test (merge opts variant {:workload workload}))))

(defn parse-faults
  [spec]
  (case spec
    "all"  nemesis/faults
    "none" #{}
    (into #{} (map keyword) (str/split spec #","))))

(def cli-opts
  [["-w" "--workload NAME" "The workload to run."
    :default  :register
    :parse-fn keyword
    :validate [workloads (cli/one-of workloads)]]

   [nil "--nemesis FAULTS" "A comma-separated list of faults, or all, or none."
    :default  #{}
    :parse-fn parse-faults
    :validate [(partial every? nemesis/faults) (cli/one-of nemesis/faults)]]

   [nil "--nemesis-interval SECONDS" "The mean time between the operations of each kind of fault."
    :default  15
    :parse-fn parse-double
    :validate [pos? "Must be a positive number"]]

   [nil "--concurrency NUMBER" "The number of clients, optionally followed by n to multiply it by the number of nodes."
    :default  "2n"
    :validate [(partial re-find #"^\d+n?$") "Must be an integer, optionally followed by n"]]

   ["-r" "--rate HZ" "The approximate number of operations per second."
    :default  50
    :parse-fn parse-double
    :validate [pos? "Must be a positive number"]]

   [nil "--balsa DIRECTORY" "A built checkout of Balsa, at the same path on every node."
    :default "/balsa"]

   [nil "--groups NUMBER" "The initial number of Raft groups."
    :default  3
    :parse-fn parse-long
    :validate [pos? "Must be a positive integer"]]

   [nil "--read-consistency MODE" "The value of the directive read-consistency."
    :default  "quorum"
    :validate [db/read-consistencies (cli/one-of db/read-consistencies)]]

   [nil "--proxies NUMBER" "The number of hosts that also run a proxy. Most clients then connect to the proxies."
    :default  0
    :parse-fn parse-long
    :validate [nat-int? "Must be a non-negative integer"]]

   [nil "--ttls" "Give the keys a TTL that outlasts the test, and check that they keep it."]

   (cli/repeated-opt nil "--set DIRECTIVE" "A line for the configuration of every node. May be repeated." [])

   [nil "--java-opts OPTIONS" "Additional JVM options of the nodes and proxies."]

   [nil "--bug NAME" "A bug to plant in the nodes. The test should then be invalid."
    :validate [db/bugs (cli/one-of db/bugs)]]

   [nil "--remote TRANSPORT" "The way to run commands on nodes: ssh, or namespaces under the script in-namespaces."
    :default  :ssh
    :parse-fn keyword
    :validate [#{:ssh :namespaces} "Must be ssh or namespaces"]]])

(def test-all-opts
  (conj (vec (cli/without-defaults-for [:workload :nemesis] cli-opts))
        [nil "--pairwise" "Run each workload once with each read consistency, each time with other faults."]))

(defn -main
  [& args]
  (cli/run! (merge (cli/single-test-cmd {:test-fn  balsa-test
                                         :opt-spec cli-opts})
                   (cli/test-all-cmd {:tests-fn all-tests
                                      :opt-spec test-all-opts})
                   (cli/serve-cmd))
            args))
