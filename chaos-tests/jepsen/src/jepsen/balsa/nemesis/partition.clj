(ns jepsen.balsa.nemesis.partition
  "Jepsen's partitions, with the number of packets that each one dropped."
  (:require [jepsen.control :as c]
            [jepsen.nemesis :as n]
            [jepsen.nemesis.combined :as combined]))

(defn dropped-packets
  "Sums the counters of the DROP rules of all nodes."
  [test]
  (->> (c/on-nodes test (fn [_ _] (c/su (c/exec :iptables :-w :-nvxL :INPUT))))
       vals
       (mapcat (partial re-seq #"(?m)^\s*(\d+)\s+\d+\s+DROP"))
       (map (comp parse-long second))
       (reduce +)))

(defrecord Counting [nemesis]
  n/Reflection
  (fs [_] (n/fs nemesis))

  n/Nemesis
  (setup! [this test]
    (update this :nemesis n/setup! test))

  (invoke! [_ test op]
    (n/invoke! nemesis test (cond-> op
                              (= :stop-partition (:f op)) (assoc :dropped-packets (dropped-packets test)))))

  (teardown! [_ test]
    (n/teardown! nemesis test)))

(defn package
  [opts]
  (update (combined/partition-package opts) :nemesis ->Counting))

(defn count-partitions
  "Counts the partitions that dropped packets."
  [ops]
  (count (filter pos? (keep :dropped-packets ops))))
