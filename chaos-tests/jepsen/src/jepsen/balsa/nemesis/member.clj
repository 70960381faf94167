(ns jepsen.balsa.nemesis.member
  "Removes one node at a time from the cluster, erases its data, and adds it
  again. Other faults can interrupt each step, so the node passes through the
  phases :leaving, :removed and :joining, and each operation tries to advance it."
  (:require [clojure.string :as str]
            [jepsen.balsa.admin :as admin]
            [jepsen.balsa.client :as client]
            [jepsen.balsa.db :as db]
            [jepsen.control :as c]
            [jepsen.generator :as gen]
            [jepsen.nemesis :as n]
            [jepsen.random :as rand]))

(defn- others
  [test node]
  (remove #{node} (:nodes test)))

(defn members?
  "Are exactly these nodes in the cluster map, and is every group of that size?"
  [test nodes]
  (when-let [topology (admin/topology test nodes)]
    (and (= (set nodes) (:nodes topology))
         (every? #(= (count nodes) (:members %)) (vals (:groups topology))))))

(defn leave!
  "Asks the cluster to remove the node. The data is erased only after the node has
  left every group, because the guarantees require that members keep their data."
  [test node]
  (let [{:keys [exit message]} (admin/change! test (others test node) :remove node)]
    (if (or (= 0 exit)
            ;; The cluster forgets the name of a removed node when all nodes restart.
            (and (str/includes? message "no node is called")
                 (members? test (others test node))))
      (do (swap! (:removed (:db test)) conj node)
          (c/on-nodes test [node] (fn [_ _] (db/kill! :node) (c/su (c/exec :rm :-rf db/data-dir))))
          {:node node :phase :removed})
      {:node node :phase :leaving :message message})))

(defn join!
  "Starts a removed node as a new member."
  [test node]
  (c/on-nodes test [node]
              (fn [_ _]
                (c/su (db/configure! test node
                                     (str/join " " (cons "join" (map #(str % ":" client/port) (others test node))))))
                (db/start! test :node)))
  (swap! (:removed (:db test)) disj node)
  {:node node :phase :joining})

(defn advance!
  "Takes the state of the latest change, and returns its next state."
  [test {:keys [node phase] :as change}]
  (case phase
    (nil :joined) (leave! test (rand/nth (:nodes test)))
    :leaving      (leave! test node)
    :removed      (join! test node)
    :joining      (if (members? test (:nodes test))
                    (assoc change :phase :joined)
                    change)))

(defrecord Nemesis [change]
  n/Reflection
  (fs [_] #{:change-members})

  n/Nemesis
  (setup! [this _test] this)

  (invoke! [_ test op]
    (assoc op :value (reset! change (advance! test @change))))

  (teardown! [_ _test]))

(defn package
  "A test may end in any phase: the remaining nodes serve the final reads."
  [{:keys [faults interval]}]
  (when (:member faults)
    {:nemesis   (Nemesis. (atom nil))
     :generator (gen/stagger interval (gen/repeat {:type :info :f :change-members}))
     :perf      #{{:name "member" :fs #{:change-members} :color "#ACA0E9"}}}))

(defn count-changes
  "Counts the completed removals and additions."
  [ops]
  (count (filter (comp #{:removed :joined} :phase :value) ops)))
