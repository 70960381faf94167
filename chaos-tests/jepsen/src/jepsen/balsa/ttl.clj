(ns jepsen.balsa.ttl
  "Gives keys a TTL that no test or clock skew outlasts, so that the checkers of
  the workloads still apply. All keys expire at the same time, and operations
  record the :expire-times that they find."
  (:require [jepsen.balsa.client :as c]
            [jepsen.checker :as checker]))

(def expire-time
  "The start of the year 2100, in Unix milliseconds."
  4102444800000)

(def missing
  "The reply of PEXPIRETIME for a key that does not exist."
  -2)

(defn transact!
  "Runs commands in a transaction that also gives the keys their TTL. Returns the
  :replies of the commands, and the :expire-times that the keys had before."
  [conn ks commands]
  (let [[times replies] (->> (concat (for [k ks] [:PEXPIRETIME k])
                                     commands
                                     (for [k ks] [:PEXPIREAT k expire-time]))
                             (c/transact! conn)
                             (split-at (count ks)))]
    {:replies      (vec (take (count commands) replies))
     :expire-times (zipmap ks times)}))

(defn write!
  "Completes op by a command that may create its key, with a TTL if the test has TTLs."
  [test conn op [_ k :as command]]
  (if (:ttls test)
    (assoc op :type :ok :expire-times (:expire-times (transact! conn [k] [command])))
    (do (apply c/call! conn command)
        (assoc op :type :ok))))

(defn checker
  "Rejects a history in which a key had no TTL or a wrong one. The result is
  unknown if no operation found a TTL."
  []
  (reify checker/Checker
    (check [_ _test history _opts]
      (let [times  (comp vals :expire-times)
            wrong  (remove #(every? #{expire-time missing} (times %)) history)
            intact (count (filter #{expire-time} (mapcat times history)))]
        {:valid? (cond (seq wrong)    false
                       (zero? intact) :unknown
                       :else          true)
         :intact intact
         :wrong  (vec (take 10 wrong))}))))
