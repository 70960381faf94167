(ns jepsen.balsa.checker
  "Checks that complement Jepsen's own checkers."
  (:require [jepsen.checker :as checker]
            [jepsen.history :as h]))

(defn expected-errors
  "Rejects a history with an error that the guarantees do not list."
  []
  (reify checker/Checker
    (check [_ _test history _opts]
      (let [errors     (filter :error (h/client-ops history))
            kind       #(let [error (:error %)] (if (vector? error) (first error) :unexpected))
            unexpected (filter #(= :unexpected (kind %)) errors)]
        {:valid?     (empty? unexpected)
         :counts     (frequencies (map kind errors))
         :unexpected (vec (take 10 unexpected))}))))

(defn no-phantom-elements
  "Rejects a set history in which a read returns an element whose add failed or
  was never invoked. set-full ignores such elements."
  []
  (reify checker/Checker
    (check [_ _test history _opts]
      (let [values   (fn [f type] (->> history (filter #(and (= f (:f %)) (= type (:type %)))) (map :value)))
            possible (reduce disj (set (values :add :invoke)) (values :add :fail))
            phantoms (into (sorted-set) (comp cat (remove possible)) (values :read :ok))]
        {:valid?   (empty? phantoms)
         :phantoms phantoms}))))

(defn linearizable-set
  "Checks :add and :read operations on a set."
  []
  (checker/compose {:set-full (checker/set-full {:linearizable? true})
                    :phantoms (no-phantom-elements)}))

(defn exactly-once-queue
  "Like total-queue, but also rejects duplicates and the elements of failed
  enqueues. The result is unknown if the queue was not drained. At most
  :max-lost acknowledged elements may be missing."
  [{:keys [max-lost]}]
  (reify checker/Checker
    (check [_ test history opts]
      (let [failed   (into #{} (comp (filter h/fail?) (filter (h/has-f? :enqueue)) (map :value)) history)
            possible (h/remove #(and (= :enqueue (:f %)) (failed (:value %))) history)
            result   (checker/check (checker/total-queue) test possible opts)
            drained? (some #(and (h/ok? %) (= :drain (:f %))) history)]
        (assoc result :valid? (cond (pos? (:duplicated-count result)) false
                                    (pos? (:unexpected-count result)) false
                                    (not drained?)                    :unknown
                                    :else                             (<= (:lost-count result) max-lost)))))))
