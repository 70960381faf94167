(ns jepsen.balsa.nemesis.clock
  "Skews the wall clock of Balsa's processes with libfaketime. Jepsen's own clock
  nemesis sets the system clock, which containers and namespaces share with
  their host."
  (:require [jepsen.balsa.client :as client]
            [jepsen.balsa.db :as db]
            [jepsen.control :as c]
            [jepsen.generator :as gen]
            [jepsen.nemesis :as n]
            [jepsen.nemesis.time :as nt]
            [jepsen.random :as rand]))

(defn set-offset!
  "Sets the offset of the current node. The process may read the file at any
  time, so the file is replaced atomically."
  [ms]
  (let [next-file (str db/clock-file ".next")]
    (c/su (c/exec :echo (str (when-not (neg? ms) "+") (BigDecimal/valueOf (long ms) 3)) :> next-file
                  (c/lit "&&") :mv next-file db/clock-file))))

(defn strobe!
  "Alternates between an offset of delta ms and none, every period ms."
  [{:keys [delta period cycles]}]
  (dotimes [_ cycles]
    (doseq [offset [delta 0]]
      (set-offset! offset)
      (Thread/sleep (long period)))))

(defn observed-offset
  "Returns the offset in seconds that the node's process reports, or nil."
  [node]
  (when-let [[_ micros] (some->> (client/query node client/port :INFO :server)
                                 (re-find #"server_time_usec:(\d+)"))]
    (/ (- (quot (parse-long micros) 1000) (System/currentTimeMillis)) 1000.0)))

(defrecord Nemesis []
  n/Reflection
  (fs [_] #{:bump-clock :check-clocks :reset-clock :strobe-clock})

  n/Nemesis
  (setup! [this _test] this)

  (invoke! [_ test {:keys [f value] :as op}]
    (let [offsets (c/on-nodes test (if (map? value) (keys value) value)
                              (fn [_ node]
                                (case f
                                  :bump-clock   (set-offset! (value node))
                                  :check-clocks nil
                                  :reset-clock  (set-offset! 0)
                                  :strobe-clock (strobe! (value node)))
                                (observed-offset node)))]
      (assoc op :clock-offsets (into {} (filter val) offsets))))

  (teardown! [_ _test]))

(defn- targets
  [test]
  (rand/nonempty-subset (:nodes test)))

(defn- strobe-op
  [test _ctx]
  {:type  :info
   :f     :strobe
   :value (zipmap (targets test)
                  (repeatedly (fn [] {:delta  (long (Math/pow 2 (+ 2 (rand/double 16))))
                                      :period (+ 10 (rand/long 190))
                                      :cycles 8})))})

(defn- check-op
  "Observes the clocks of nodes that were down or paused when they were skewed."
  [test _ctx]
  {:type :info :f :check-clocks :value (:nodes test)})

(defn package
  [{:keys [faults interval]}]
  (when (:clock faults)
    {:nemesis         (Nemesis.)
     :generator       (->> (gen/mix [(nt/bump-gen-select targets)
                                     (nt/bump-gen-select targets)
                                     (nt/reset-gen-select targets)
                                     strobe-op])
                           (gen/f-map {:bump :bump-clock :reset :reset-clock :strobe :strobe-clock})
                           (gen/stagger interval)
                           (gen/any (gen/stagger interval check-op)))
     :final-generator (gen/once (fn [test _ctx] {:type :info :f :reset-clock :value (:nodes test)}))
     :perf            #{{:name  "clock"
                         :start #{:bump-clock}
                         :stop  #{:reset-clock}
                         :fs    #{:strobe-clock}
                         :color "#A0E9E3"}}}))

(defn count-skews
  "Counts the reports of a clock that was wrong by more than two seconds, which
  is more than the latency of a report can explain."
  [ops]
  (->> ops (mapcat (comp vals :clock-offsets)) (filter #(< 2 (abs %))) count))
