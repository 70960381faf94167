(ns jepsen.balsa.nemesis
  "Combines the faults, and checks that each of them took effect."
  (:require [jepsen.balsa.nemesis.clock :as clock]
            [jepsen.balsa.nemesis.member :as member]
            [jepsen.balsa.nemesis.partition :as partition]
            [jepsen.balsa.nemesis.reshard :as reshard]
            [jepsen.checker :as checker]
            [jepsen.history :as h]
            [jepsen.nemesis.combined :as combined]))

(defn- count-signals
  [result ops]
  (->> ops (map :value) (filter map?) (mapcat vals) (filter #{result}) count))

(def effects
  "Maps each fault to a function that counts its observed effects in the
  operations of the nemesis."
  {:clock     clock/count-skews
   :kill      (partial count-signals :killed)
   :member    member/count-changes
   :partition partition/count-partitions
   :pause     (partial count-signals :paused)
   :reshard   reshard/count-changes})

(def faults
  (set (keys effects)))

(defn package
  "Takes a :db, a set of :faults and an :interval, and returns a nemesis package."
  [opts]
  (let [targets {:targets [:one :one :primaries :minority :majority :all]}
        opts    (assoc opts :kill targets :pause targets)]
    (->> [(partition/package opts)
          (combined/db-package opts)
          (clock/package opts)
          (reshard/package opts)
          (member/package opts)]
         (filter :generator)
         combined/compose-packages)))

(defn coverage-checker
  "The result is unknown if one of the faults never had an observed effect."
  [faults]
  (reify checker/Checker
    (check [_ _test history _opts]
      (let [ops    (remove h/client-op? history)
            counts (into (sorted-map) (for [fault faults] [fault ((effects fault) ops)]))]
        {:valid?  (or (every? pos? (vals counts)) :unknown)
         :effects counts}))))
