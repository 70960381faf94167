(ns jepsen.balsa.judge.models
  "Knossos models for the workloads of the chaos harness that are not registers."
  (:require [knossos.model :as model])
  (:import (knossos.model Model)))

;; An :add has the value [amount sum], or only the amount if it is indeterminate.
(defrecord Counter [sum]
  Model
  (step [_ op]
    (let [value          (:value op)
          [amount after] (cond (= :read (:f op)) [0 value]
                               (int? value)      [value (+ sum value)]
                               :else             value)]
      (if (= after (+ sum amount))
        (Counter. after)
        (model/inconsistent (str "cannot reach " after " by adding " amount " to " sum))))))

(defn counter
  []
  (Counter. 0))

(defn- length
  [runs]
  (transduce (map peek) + runs))

(defn- slice
  "Returns the blocks of runs from start to end, exclusive."
  [runs start end]
  (for [[[writer offset blocks] at] (map vector runs (reductions + 0 (map peek runs)))
        :let  [from (max start at)
               to   (min end (+ at blocks))]
        :when (< from to)]
    [writer (if (zero? writer) 0 (+ offset (- from at))) (- to from)]))

(defn- join
  "Concatenates runs, and merges adjacent runs of zeros as a reader does."
  [& parts]
  (into []
        (comp cat
              (partition-by (comp zero? first))
              (mapcat #(if (zero? (ffirst %)) [[0 0 (length %)]] %)))
        parts))

;; A string or list as a vector of runs [writer offset blocks]. Writer 0 is the padding of SETRANGE.
(defrecord LargeValue [runs]
  Model
  (step [this op]
    (case (:f op)
      :read   (if (= runs (:value op))
                this
                (model/inconsistent (str "cannot read " (:value op) " from " runs)))
      :delete (LargeValue. [])
      :write  (let [[writer blocks] (:value op)]
                (LargeValue. [[writer 0 blocks]]))
      :append (let [[writer blocks] (:value op)]
                (LargeValue. (conj runs [writer 0 blocks])))
      :range  (let [[at writer blocks] (:value op)]
                (LargeValue. (join (slice (conj runs [0 0 at]) 0 at)
                                   [[writer 0 blocks]]
                                   (slice runs (+ at blocks) (length runs))))))))

(defn large-value
  []
  (LargeValue. []))
