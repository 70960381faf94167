(ns jepsen.balsa.workload.expiry-test
  (:require [clojure.test :refer [are deftest]]
            [jepsen.balsa.workload.expiry :as expiry]
            [jepsen.checker :as checker]
            [jepsen.history :as h]
            [jepsen.independent :as independent]))

(defn valid?
  "Checks a sequential history. A call is [type f value]."
  [checker calls]
  (let [ops (mapcat (fn [process [type f value]]
                      [{:process process :type :invoke :f f :value (when-not (= :read f) value)}
                       {:process process :type type :f f :value value}])
                    (range)
                    calls)]
    (:valid? (checker/check checker {:name "expiry-test" :start-time 0} (h/history (vec ops)) {}))))

(deftest a-key-may-expire-once
  (are [expected calls] (= expected (valid? (expiry/linearizable) (cons [:ok :write [1 100]] calls)))
    true  [[:ok :read 1] [:ok :read :absent] [:ok :read :absent]]
    false [[:ok :read :absent] [:ok :read 1]]
    false [[:ok :read :absent] [:ok :persist]]
    true  [[:ok :read :absent] [:ok :write [2 100]] [:ok :read 2]]
    false [[:ok :write [2 100]] [:ok :read 1]]
    true  [[:info :write [2 100]] [:ok :read :absent] [:ok :read 2]]
    false [[:info :write [2 100]] [:ok :read 2] [:ok :read :absent] [:ok :read 2]]
    true  [[:ok :create [2 100]] [:ok :read 2]]))

(deftest a-key-without-a-ttl-stays
  (are [expected calls] (= expected (valid? (expiry/linearizable) (cons [:ok :write [1 100]] calls)))
    true  [[:ok :persist] [:ok :read 1]]
    false [[:ok :persist] [:ok :read :absent]]
    true  [[:info :persist] [:ok :read :absent]]
    false [[:ok :persist] [:ok :create [2 100]]]
    false [[:ok :write [2 nil]] [:ok :read :absent]]))

(deftest some-key-must-expire
  (are [expected reads]
       (= expected (valid? (expiry/coverage-checker) (for [[k v] reads] [:ok :read (independent/tuple k v)])))
    true     [[0 1] [0 :absent]]
    :unknown [[0 :absent] [0 1]]
    :unknown [[0 1] [1 :absent]]))
