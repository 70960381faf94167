(ns jepsen.balsa.nemesis
  "Combines the faults, and checks that each of them took effect."
  (:require [jepsen.balsa.nemesis.clock :as clock]
            [jepsen.balsa.nemesis.member :as member]
            [jepsen.balsa.nemesis.partition :as partition]
            [jepsen.balsa.nemesis.proxy :as proxy]
            [jepsen.balsa.nemesis.reshard :as reshard]
            [jepsen.checker :as checker]
            [jepsen.history :as h]
            [jepsen.nemesis.combined :as combined]))

(defn- count-signals
  [f result ops]
  (->> ops (filter (h/has-f? f)) (map :value) (filter map?) (mapcat vals) (filter #{result}) count))

(def effects
  "Maps each fault to a function that counts its observed effects in the
  operations of the nemesis."
  {:clock       clock/count-skews
   :kill        (partial count-signals :kill :killed)
   :kill-proxy  (partial count-signals :kill-proxy :killed)
   :member      member/count-changes
   :partition   partition/count-partitions
   :pause       (partial count-signals :pause :paused)
   :pause-proxy (partial count-signals :pause-proxy :paused)
   :reshard     reshard/count-changes})

(def faults
  "The faults to choose from. With proxies, :kill and :pause also hit those."
  #{:clock :kill :member :partition :pause :reshard})

(defn package
  "Takes a :db, a set of :faults, an :interval and the number of :proxies, and
  returns a nemesis package."
  [opts]
  (let [targets {:targets [:one :one :primaries :minority :majority :all]}
        opts    (assoc opts :kill targets :pause targets)]
    (->> [(partition/package opts)
          (combined/db-package opts)
          (proxy/package opts)
          (clock/package opts)
          (reshard/package opts)
          (member/package opts)]
         (filter :generator)
         combined/compose-packages)))

(defn coverage-checker
  "Takes the options of a package. The result is unknown if one of the faults
  never had an observed effect."
  [opts]
  (reify checker/Checker
    (check [_ _test history _opts]
      (let [ops    (remove h/client-op? history)
            faults (concat (:faults opts) (proxy/faults opts))
            counts (into (sorted-map) (for [fault faults] [fault ((effects fault) ops)]))]
        {:valid?  (or (every? pos? (vals counts)) :unknown)
         :effects counts}))))
