(ns jepsen.balsa-test
  (:require [clojure.test :refer [deftest is]]
            [jepsen.balsa :as balsa]
            [jepsen.balsa.db :as db]
            [jepsen.balsa.nemesis :as nemesis]))

(deftest pairwise-tests-cover-every-pair
  (let [tests  (with-redefs [balsa/balsa-test identity]
                 (vec (balsa/all-tests {:test-count 1 :pairwise true})))
        faults #(set (mapcat :nemesis %))]
    (is (= 15 (count tests)))
    (doseq [tests (vals (group-by :workload tests))]
      (is (= db/read-consistencies (set (map :read-consistency tests))))
      (is (= nemesis/faults (faults tests))))
    (doseq [tests (vals (group-by :read-consistency tests))]
      (is (= nemesis/faults (faults tests))))))
