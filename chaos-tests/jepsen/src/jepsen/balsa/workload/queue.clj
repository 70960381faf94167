(ns jepsen.balsa.workload.queue
  "Enqueues unique elements, dequeues them, and drains the queue at the end. Every
  acknowledged element must come out exactly once.

  An RPOP whose reply is lost would lose its element. A dequeue is therefore an
  LMOVE to a receipt, a list of its own that is often in another group. The drain
  reads the queue and the receipts of indeterminate dequeues in one transaction."
  (:require [jepsen.balsa.checker :as checker]
            [jepsen.balsa.client :as c]
            [jepsen.balsa.ttl :as ttl]
            [jepsen.client :as client]
            [jepsen.generator :as gen]))

;; unanswered is an atom, shared by all clients, with the receipts of indeterminate dequeues.
(defrecord Client [conn unanswered]
  client/Client
  (open! [this test node]
    (assoc this :conn (c/routed-connection test node)))

  (setup! [_ _test])

  (invoke! [_ test op]
    (case (:f op)
      :enqueue (c/with-errors conn op false
                 (ttl/write! test conn op [:LPUSH "queue" (:value op)]))
      :dequeue (let [receipt (str "receipt:" (:receipt op))
                     result  (c/with-errors conn op false
                               (if-let [element (c/call! conn :LMOVE "queue" receipt :RIGHT :LEFT)]
                                 (assoc op :type :ok :value (parse-long element))
                                 (assoc op :type :fail :error [:empty])))]
                 (when (= :info (:type result))
                   (swap! unanswered conj receipt))
                 result)
      :drain   (c/with-errors conn op true
                 (let [lists (c/transact! conn (for [k (cons "queue" @unanswered)] [:LRANGE k 0 -1]))]
                   (assoc op :type :ok :value (into [] (comp cat (map parse-long)) lists))))))

  (teardown! [_ _test])

  (close! [_ _test]
    (c/close! conn)))

;; Tries one drain at a time until one succeeds, because a second drain would report the elements again.
(defrecord Drain [running? done?]
  gen/Generator
  (op [this _test ctx]
    (cond done?    nil
          running? [:pending this]
          :else    (let [op (gen/fill-in-op {:f :drain} ctx)]
                     [op (assoc this :running? (not= :pending op))])))

  (update [this _test _ctx {:keys [f type]}]
    (if (and (= :drain f) (not= :invoke type))
      (assoc this :running? false :done? (= :ok type))
      this)))

(defn workload
  [_opts]
  {:client          (map->Client {:unanswered (atom #{})})
   :generator       (gen/mix [(map (fn [i] {:f :enqueue :value i}) (range))
                              (map (fn [i] {:f :dequeue :receipt i}) (range))])
   :final-generator (Drain. false false)
   :checker         (checker/exactly-once-queue {:max-lost 0})})
