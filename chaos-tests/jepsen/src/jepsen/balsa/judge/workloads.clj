(ns jepsen.balsa.judge.workloads
  "Translates the history of each workload of the chaos harness for a checker of
  Knossos, Elle or Jepsen. Each check takes a vector of client operations, and
  returns a map with :valid?."
  (:require [elle.list-append :as list-append]
            [jepsen.balsa.checker :as balsa-checker]
            [jepsen.balsa.judge.models :as models]
            [jepsen.checker :as checker]
            [jepsen.history :as h]
            [jepsen.tests.bank :as bank]
            [knossos.model :as model]
            [knossos.wgl :as wgl]))

(def search-time-limit-ms
  "The time after which the search of one key or one cycle gives up."
  120000)

(defn- history
  [ops]
  (h/history (vec ops) {:have-indices? true}))

(defn- calls
  "Returns [invocation completion] pairs. The completion may be nil."
  [ops]
  (for [[_ ops] (group-by :process ops)
        [invocation completion] (partition-all 2 ops)]
    [invocation completion]))

(defn- remove-calls
  "Removes the calls for which (pred invocation completion) holds."
  [pred ops]
  (->> (calls ops) (remove (partial apply pred)) (apply concat) (remove nil?) (sort-by :index)))

(defn- without-effect?
  "Did the call neither change nor observe anything?"
  [invocation completion]
  (or (= :fail (:type completion))
      (and (= :read (:f invocation)) (not= :ok (:type completion)))))

(defn- each-key
  "Checks the operations of each key, whose values are [key value], separately.
  Returns the first invalid result, or else the first unknown one."
  [check ops]
  (reduce (fn [summary [k ops]]
            (let [result (assoc (check (map #(update % :value second) ops)) :key k)]
              (cond (false? (:valid? result))                                      (reduced result)
                    (and (true? (:valid? summary)) (not (true? (:valid? result)))) result
                    :else                                                          summary)))
          {:valid? true}
          (sort-by key (group-by (comp first :value) ops))))

(defn- linearizable
  [model ops]
  (-> (wgl/analysis model (vec (remove-calls without-effect? ops)) {:time-limit search-time-limit-ms})
      (select-keys [:valid? :cause :op :previous-ok])))

(defn register
  "Knossos accepts a read of nil in any state, so a missing key reads as :absent."
  [ops]
  (each-key (fn [ops]
              (linearizable (model/cas-register :absent)
                            (map #(update % :value (fnil identity :absent)) ops)))
            ops))

(defn counter
  [ops]
  (each-key (partial linearizable (models/counter)) ops))

(defn large
  [ops]
  (each-key (partial linearizable (models/large-value)) ops))

(defn- pair-ops
  "Projects an operation on four keys onto one register for each group's pair."
  [{:keys [f] [k v] :value :as op}]
  (for [group [0 1]]
    (assoc op
           :f     (if (= :read f) :read :write)
           :value [[k group] (case f
                               :read   (when v [(v group) (v (+ group 2))])
                               :write  [v v]
                               :delete [nil nil])])))

(defn multi
  "Each group's pair of keys is a register. EXISTS and RENAME are not judged."
  [ops]
  (->> (filter (comp #{:read :write :delete} :f) ops)
       (mapcat pair-ops)
       (each-key (partial linearizable (model/register [nil nil])))))

(defn append
  [ops]
  (-> (list-append/check {:consistency-models   [:strict-serializable]
                          :cycle-search-timeout search-time-limit-ms}
                         (history ops))
      (select-keys [:valid? :anomaly-types])))

(defn sets
  "set-full cannot decide a set without elements, which is valid unless a read
  returns some."
  [ops]
  (each-key (fn [ops]
              (checker/check (if (some #(= [:ok :add] [(:type %) (:f %)]) ops)
                               (balsa-checker/linearizable-set)
                               (balsa-checker/no-phantom-elements))
                             {} (history ops) {}))
            ops))

(defn queue
  "The harness dequeues with RPOP and BRPOP, so each indeterminate dequeue may
  lose one element. The order of the elements is not judged."
  [ops]
  (let [ops     (remove-calls (fn [{:keys [f]} {:keys [type value]}]
                                (case f
                                  :enqueue false
                                  :dequeue (and (= :ok type) (nil? value))
                                  :drain   (not= :ok type)
                                  :move    true))
                              ops)
        unknown (count (filter (fn [[{:keys [f]} {:keys [type]}]] (and (= :dequeue f) (not (#{:ok :fail} type))))
                               (calls ops)))]
    (checker/check (balsa-checker/exactly-once-queue {:max-lost unknown}) {} (history ops) {})))

(defn total
  "Returns a check that every read of the accounts has the given total."
  [accounts amount]
  (fn [ops]
    (checker/check (bank/checker {}) {:accounts (range accounts) :total-amount amount} (history ops) {})))

(def judges
  "Maps the name of each workload that has a model to its check."
  {"append"        {:by "Elle" :check append}
   "append-groups" {:by "Elle" :check append}
   "bank"          {:by "bank" :check (total 6 600)}
   "bank-groups"   {:by "bank" :check (total 6 600)}
   "counter"       {:by "Knossos" :check counter}
   "large"         {:by "Knossos" :check large}
   "multi"         {:by "Knossos" :check multi}
   "pair-groups"   {:by "bank" :check (total 2 1000000)}
   "queue"         {:by "total-queue" :check queue}
   "queue-groups"  {:by "total-queue" :check queue}
   "register"      {:by "Knossos" :check register}
   "set"           {:by "set-full" :check sets}})
