(ns jepsen.balsa.workload.register
  "Reads, writes and compare-and-set on independent keys. Knossos checks that each
  key is linearizable. A third of the reads use the replica of the client's own
  node, which is usually a follower."
  (:require [jepsen.balsa.client :as c]
            [jepsen.balsa.ttl :as ttl]
            [jepsen.client :as client]
            [jepsen.generator :as gen]
            [jepsen.independent :as independent]
            [jepsen.random :as rand]
            [jepsen.tests.linearizable-register :as register]
            [knossos.model :as model]))

(defn parse-value
  "Knossos accepts a read of nil in any state, so a missing key reads as :absent."
  [reply]
  (if reply (parse-long reply) :absent))

(defrecord Client [execute! routed local]
  client/Client
  (open! [this test node]
    (assoc this
           :routed (c/routed-connection test node)
           :local  (c/replica-connection node)))

  (setup! [_ _test])

  (invoke! [_ test op]
    (let [conn (if (:local? op) local routed)]
      (c/with-errors conn op (= :read (:f op))
        (execute! test conn op))))

  (teardown! [_ _test])

  (close! [_ _test]
    (c/close! routed)
    (c/close! local)))

(defn client
  "Returns a client that sends :local? operations to the replicas of its node.
  execute! takes the test, a connection and an operation, and completes it."
  [execute!]
  (map->Client {:execute! execute!}))

(defn- execute!
  [test conn op]
  (let [[k v] (:value op)
        key   (str "register:" k)
        ttl   (when (:ttls test) [:PXAT ttl/expire-time])]
    (case (:f op)
      :read  (cond-> (assoc op :type :ok :value (independent/tuple k (parse-value (c/call! conn :GET key))))
               ttl (assoc :expire-times {key (c/call! conn :PEXPIRETIME key)}))
      :write (do (apply c/call! conn :SET key v ttl)
                 (assoc op :type :ok))
      :cas   (let [[expected new] v]
               (assoc op :type (if (apply c/call! conn :SET key new :IFEQ expected ttl) :ok :fail))))))

(defn choose-replica
  [op]
  (cond-> op
    (and (= :read (:f op)) (zero? (rand/long 3))) (assoc :local? true)))

(defn workload
  [opts]
  (-> (register/test {:nodes         (:nodes opts)
                      :model         (model/cas-register :absent)
                      :per-key-limit 200})
      (update :generator (partial gen/map choose-replica))
      (assoc :client (client execute!))))
