(ns jepsen.balsa.ttl-test
  (:require [clojure.test :refer [are deftest]]
            [jepsen.balsa.ttl :as ttl]
            [jepsen.checker :as checker]))

(deftest expire-times
  (are [expected times]
       (= expected (:valid? (checker/check (ttl/checker) {} (for [time times] {:expire-times {"k" time}}) {})))
    true     [ttl/missing ttl/expire-time]
    false    [ttl/expire-time -1]
    false    [ttl/expire-time (inc ttl/expire-time)]
    :unknown [ttl/missing]))
