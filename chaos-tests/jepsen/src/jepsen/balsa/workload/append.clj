(ns jepsen.balsa.workload.append
  "Transactions of RPUSH and LRANGE between MULTI and EXEC. The keys have no hash
  tag, so most transactions span several groups. Elle checks that the history is
  strictly serializable."
  (:require [jepsen.balsa.client :as c]
            [jepsen.balsa.ttl :as ttl]
            [jepsen.client :as client]
            [jepsen.tests.cycle.append :as append]))

(defn- command
  [[f k v]]
  (case f
    :r      [:LRANGE (str "append:" k) 0 -1]
    :append [:RPUSH (str "append:" k) v]))

(defn- complete
  [[f k :as micro-op] reply]
  (case f
    :r      [f k (mapv parse-long reply)]
    :append micro-op))

(defrecord Client [conn]
  client/Client
  (open! [this test node]
    (assoc this :conn (c/routed-connection test node)))

  (setup! [_ _test])

  (invoke! [_ test {txn :value :as op}]
    (c/with-errors conn op (every? (comp #{:r} first) txn)
      (let [commands (map command txn)
            expiring (when (:ttls test)
                       (distinct (for [[f k] commands :when (= :RPUSH f)] k)))
            result   (ttl/transact! conn expiring commands)]
        (cond-> (assoc op :type :ok :value (mapv complete txn (:replies result)))
          (seq expiring) (assoc :expire-times (:expire-times result))))))

  (teardown! [_ _test])

  (close! [_ _test]
    (c/close! conn)))

(defn workload
  [_opts]
  (assoc (append/test {:consistency-models   [:strict-serializable]
                       :key-count            8
                       :max-txn-length       4
                       :max-writes-per-key   64
                       :cycle-search-timeout 30000})
         :client (map->Client {})))
