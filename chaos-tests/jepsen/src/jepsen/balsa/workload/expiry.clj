(ns jepsen.balsa.workload.expiry
  "Independent keys whose TTLs run out between writes. Knossos checks that each key
  is a linearizable register that may lose its value while it has a TTL, and that
  only a write gives it a value again. The model has no clock, because a skewed
  clock may expire a key early or late."
  (:require [jepsen.balsa.client :as c]
            [jepsen.balsa.workload.register :as register]
            [jepsen.checker :as checker]
            [jepsen.checker.timeline :as timeline]
            [jepsen.generator :as gen]
            [jepsen.history :as h]
            [jepsen.independent :as independent]
            [jepsen.random :as rand]
            [knossos.model :as model])
  (:import (knossos.model Model)))

;; A :write or :create has the value [value ttl], where ttl is in milliseconds or nil.
(defrecord ExpiringRegister [value ttl?]
  Model
  (step [this op]
    ;; The operations of Knossos's WGL search cannot be destructured.
    (let [f              (:f op)
          argument       (:value op)
          may-be-absent? (or ttl? (= :absent value))
          written        (fn [[value ttl]] (ExpiringRegister. value (some? ttl)))]
      (or (case f
            :write   (written argument)
            :create  (when may-be-absent? (written argument))
            :persist (when ttl? (ExpiringRegister. value false))
            :read    (cond (= value argument)                        this
                           (and may-be-absent? (= :absent argument)) (ExpiringRegister. :absent false)))
          (model/inconsistent (str "cannot " (name f) " " argument " at " value (when ttl? " with a TTL")))))))

(defn linearizable
  "Checks the history of one key."
  []
  (checker/linearizable {:model (ExpiringRegister. :absent false)}))

(defn coverage-checker
  "The result is unknown if no key expired. Nothing deletes a key, so a key has
  expired if a read misses it after an earlier read has found it."
  []
  (reify checker/Checker
    (check [_ _test history _opts]
      (let [expired (->> (filter (every-pred h/ok? (h/has-f? :read)) history)
                         (group-by (comp key :value))
                         vals
                         (mapcat (partial partition 2 1))
                         (filter (fn [[earlier later]]
                                   (and (not= :absent (val (:value earlier)))
                                        (= :absent (val (:value later)))
                                        (< (:index earlier) (:index (h/invocation history later))))))
                         count)]
        {:valid?  (or (pos? expired) :unknown)
         :expired expired}))))

(defn- set-key!
  [conn key [value ttl] & options]
  (apply c/call! conn :SET key value (concat options (when ttl [:PX ttl]))))

(defn- execute!
  [_test conn op]
  (let [[k v]   (:value op)
        key     (str "expiry:" k)
        outcome #(assoc op :type (if % :ok :fail))]
    (case (:f op)
      :read    (assoc op :type :ok :value (independent/tuple k (register/parse-value (c/call! conn :GET key))))
      :write   (do (set-key! conn key v)
                   (assoc op :type :ok))
      :create  (outcome (set-key! conn key v :NX))
      :persist (outcome (= 1 (c/call! conn :PERSIST key))))))

(defn- random-op
  "Most operations are reads, so that a key is often read after it has expired."
  [value]
  (let [ttl (inc (rand/long 300))]
    (case (int (rand/long 25))
      0     {:f :write :value [value nil]}
      (1 2) {:f :write :value [value ttl]}
      3     {:f :create :value [value ttl]}
      4     {:f :persist}
      (register/choose-replica {:f :read}))))

(defn workload
  [opts]
  {:client    (register/client execute!)
   :generator (independent/concurrent-generator (count (:nodes opts))
                                                (range)
                                                (fn [_] (gen/process-limit 20 (map random-op (range 200)))))
   :checker   (checker/compose
               {:expired (coverage-checker)
                :keys    (independent/checker (checker/compose {:linearizable (linearizable)
                                                                :timeline     (timeline/html)}))})})
