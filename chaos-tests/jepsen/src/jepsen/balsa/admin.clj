(ns jepsen.balsa.admin
  "Runs Balsa's administration commands on a node."
  (:require [clojure.data.json :as json]
            [clojure.string :as str]
            [jepsen.balsa.client :as client]
            [jepsen.balsa.db :as db]
            [jepsen.control :as c]
            [jepsen.random :as rand]
            [slingshot.slingshot :refer [try+]]))

(def wait-seconds
  "The time for which a command waits for its change. A change that takes longer
  continues in the background, under the following faults."
  5)

(def timeout-seconds
  "The time after which a command is killed, which gives the exit status 124."
  30)

(defn- run-tool
  "Runs balsa on a random one of the nodes that answers. Returns :exit and :out."
  [test nodes args]
  (if-let [node (first (filter #(client/query % client/port :PING) (rand/shuffle nodes)))]
    (-> (c/on-nodes test [node]
                    (fn [_ _]
                      (try+ {:exit 0
                             :out  (c/exec :env "BALSA_JAVA_OPTS=-XX:-UsePerfData"
                                           :timeout timeout-seconds (db/launcher test) args)}
                            (catch [:type :jepsen.control/nonzero-exit] {:keys [exit out err]}
                              {:exit exit :out out :err err}))))
        (get node))
    {:err "no node answers"}))

(defn change!
  "Runs `balsa cluster` with arguments. Returns its :exit status and last :message."
  [test nodes & args]
  (let [{:keys [exit out err]} (run-tool test nodes [:cluster args :--wait wait-seconds])]
    {:exit    exit
     :message (last (str/split-lines (str/trim (str out "\n" err))))}))

(defn topology
  "Returns the :nodes of the cluster map, and the :groups with the :slots and the
  number of :members that their leaders report. Returns nil unless every group
  has a leader."
  [test nodes]
  (let [out (:out (run-tool test nodes [:status :--json]))]
    (when (some-> out str/trim (str/ends-with? "}"))
      (let [status   (json/read-str out :key-fn keyword)
            replicas (mapcat :groups (:nodes status))
            groups   (into (sorted-map)
                           (for [{:keys [id role slots members]} (sort-by :term replicas)
                                 :when (= "leader" role)]
                             [id {:slots slots :members (count (str/split members #","))}]))]
        (when (and (seq groups) (every? groups (map :id replicas)))
          {:nodes  (set (map :name (:nodes status)))
           :groups groups})))))
