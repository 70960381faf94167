(ns jepsen.balsa.nemesis.reshard
  "Changes the number of groups, and moves slots between groups."
  (:require [jepsen.balsa.admin :as admin]
            [jepsen.generator :as gen]
            [jepsen.nemesis :as n]
            [jepsen.random :as rand]))

(def slot-count 16384)

(def group-counts
  "The numbers of groups to choose from. Two groups keep transactions distributed."
  (range 2 6))

(defn- arguments
  "Chooses the arguments of `balsa cluster` for the current groups."
  [f groups]
  (case f
    :change-groups [:groups (rand/nth (vec (remove #{(count groups)} group-counts)))]
    :move-slots    (let [size (+ 1024 (rand/long 4096))
                         from (rand/long (- slot-count size))]
                     [:move (str from "-" (+ from size)) :--to (rand/nth (vec (keys groups)))])))

(defrecord Nemesis []
  n/Reflection
  (fs [_] #{:change-groups :move-slots})

  n/Nemesis
  (setup! [this _test] this)

  (invoke! [_ test op]
    (if-let [groups (:groups (admin/topology test (:nodes test)))]
      (let [args (arguments (:f op) groups)]
        (assoc op :value (assoc (admin/change! test (:nodes test) args)
                                :command      args
                                :slots-before (update-vals groups :slots))))
      (assoc op :value :no-leader)))

  (teardown! [_ _test]))

(defn package
  [{:keys [faults interval]}]
  (when (:reshard faults)
    {:nemesis   (Nemesis.)
     :generator (->> (gen/mix [(gen/repeat {:type :info :f :change-groups})
                               (gen/repeat {:type :info :f :move-slots})])
                     (gen/stagger interval))
     :perf      #{{:name "reshard" :fs #{:change-groups :move-slots} :color "#E9A0E6"}}}))

(defn count-changes
  "Counts how often the owners of the slots differed from the previous observation."
  [ops]
  (->> ops (keep (comp :slots-before :value)) dedupe rest count))
