(ns jepsen.balsa.judge-test
  (:require [clojure.test :refer [are deftest]]
            [jepsen.balsa.judge :as judge]
            [jepsen.balsa.judge.workloads :as workloads]))

(defn valid?
  "Judges a sequential history. A call is [type f argument] or [type f argument result]."
  [workload & calls]
  (->> calls
       (map-indexed (fn [process [type f argument result]]
                      [{:process process :type :invoke :f f :value argument}
                       {:process process :type type :f f :value (or result argument)}]))
       (apply concat)
       (map-indexed (fn [index op] (assoc op :index index :time (* index 1000000000))))
       vec
       ((:check (workloads/judges workload)))
       :valid?))

(deftest register
  (are [expected outcome read] (= expected (valid? "register" [outcome :write [0 1]] [:ok :read [0 nil] [0 read]]))
    true  :ok   1
    false :ok   nil
    true  :info 1
    true  :info nil
    false :fail 1))

(deftest counter
  (are [expected sum] (= expected (valid? "counter" [:info :add [0 2]] [:ok :add [0 1] [0 [1 sum]]]))
    true  1
    true  3
    false 5))

(deftest large
  (are [expected read] (= expected (valid? "large" [:ok :write [0 [1 4]]] [:ok :range [0 [1 2 2]]]
                                           [:ok :range [0 [6 3 1]]] [:ok :read [0 nil] [0 read]]))
    true  [[1 0 1] [2 0 2] [1 3 1] [0 0 2] [3 0 1]]
    false [[1 0 4] [0 0 2] [3 0 1]]))

(deftest multi
  (are [expected read] (= expected (valid? "multi" [:info :write [0 1]] [:ok :read [0 nil] [0 read]]))
    true  [1 nil 1 nil]
    false [1 1 nil nil]))

(deftest append
  (are [expected read] (= expected (valid? "append" [:ok :txn [[:append 0 1]]] [:ok :txn [[:r 0 nil]] [[:r 0 read]]]
                                           [:ok :txn [[:r 0 nil]] [[:r 0 [1]]]]))
    true  [1]
    false []))

(deftest sets
  (are [expected outcome read] (= expected (valid? "set" [outcome :add [0 1]] [:ok :read [0 nil] [0 read]]))
    true  :ok   [1]
    false :ok   []
    false :ok   [1 2]
    true  :fail []
    false :fail [1]))

(deftest queue
  (are [expected calls] (= expected (apply valid? "queue" calls))
    true     [[:ok :enqueue 1] [:ok :dequeue nil 1] [:ok :dequeue nil] [:ok :drain nil []]]
    true     [[:ok :enqueue 1] [:info :dequeue nil] [:ok :drain nil []]]
    false    [[:ok :enqueue 1] [:fail :dequeue nil] [:ok :drain nil []]]
    false    [[:ok :enqueue 1] [:ok :dequeue nil 1] [:ok :drain nil [1]]]
    false    [[:fail :enqueue 1] [:ok :drain nil [1]]]
    :unknown [[:ok :enqueue 1] [:info :drain nil]]))

(deftest total
  (are [expected read] (= expected (valid? "pair-groups" [:ok :read nil read]))
    true  {0 1, 1 999999}
    false {0 1, 1 1}))

(deftest exit-status
  (are [expected verdicts] (= expected (judge/exit-status (map (partial apply judge/outcome) verdicts)))
    0 [[:valid :valid] [:invalid :invalid]]
    1 [[:valid :invalid] [:valid :unknown]]
    2 [[:valid :valid] [:valid :unknown]]
    2 [[:valid :valid] [:undecided :valid]]
    2 []))
