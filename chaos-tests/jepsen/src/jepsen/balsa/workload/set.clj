(ns jepsen.balsa.workload.set
  "Adds unique elements to one set, and reads it throughout the test. Every read
  must contain every element that was acknowledged or read before it began."
  (:require [jepsen.balsa.checker :as checker]
            [jepsen.balsa.client :as c]
            [jepsen.balsa.ttl :as ttl]
            [jepsen.client :as client]
            [jepsen.generator :as gen]
            [jepsen.random :as rand]))

(defrecord Client [conn]
  client/Client
  (open! [this test node]
    (assoc this :conn (c/routed-connection test node)))

  (setup! [_ _test])

  (invoke! [_ test op]
    (c/with-errors conn op (= :read (:f op))
      (case (:f op)
        :add  (ttl/write! test conn op [:SADD "set" (:value op)])
        :read (assoc op :type :ok :value (vec (sort (map parse-long (c/call! conn :SMEMBERS "set"))))))))

  (teardown! [_ _test])

  (close! [_ _test]
    (c/close! conn)))

(defn- add-or-read
  "A read returns the whole set, so only one operation in ten is a read."
  [element]
  (if (zero? (rand/long 10))
    {:f :read}
    {:f :add :value element}))

(defn workload
  [_opts]
  {:client          (map->Client {})
   :generator       (map add-or-read (range))
   :final-generator (gen/until-ok (gen/repeat {:f :read}))
   :checker         (checker/linearizable-set)})
