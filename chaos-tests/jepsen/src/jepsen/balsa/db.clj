(ns jepsen.balsa.db
  "Configures, starts and stops Balsa nodes. Every node needs a JDK 25 and a
  built checkout of Balsa."
  (:require [clojure.java.io :as io]
            [clojure.string :as str]
            [jepsen.balsa.client :as client]
            [jepsen.control :as c]
            [jepsen.control.util :as cu]
            [jepsen.core :as jepsen]
            [jepsen.db :as db]
            [jepsen.util :as util]
            [slingshot.slingshot :refer [try+]])
  (:import (java.io File)
           (java.util.jar JarOutputStream Manifest)))

(def dir "/srv/balsa")
(def data-dir (str dir "/data"))
(def config-file (str dir "/balsa.conf"))
(def log-file (str dir "/balsa.log"))
(def pid-file (str dir "/balsa.pid"))
(def agent-file (str dir "/agent.jar"))

(def clock-file
  "Holds the offset in seconds that libfaketime adds to the node's wall clock."
  (str dir "/clock"))

(def read-consistencies
  #{"quorum" "leader-lease" "replica-lease"})

(def bugs
  "The bugs of chaos-tests/planted-bugs.txt that affect these workloads."
  #{"double-apply" "early-commit" "forgets-void" "ignores-locks" "lost-ack"
    "resumes-blind" "returns-early" "stale-lease" "stale-reads"})

(defn launcher
  [test]
  (str (:balsa test) "/balsa"))

(defn configure!
  "Writes the configuration of the current node, with additional lines."
  [test node & lines]
  (-> (concat [(str "dir " data-dir)
               (str "node-name " node)
               (str "cluster-members " (str/join "," (:nodes test)))
               (str "groups " (:groups test))
               (str "read-consistency " (:read-consistency test))
               "bind 0.0.0.0"
               "cluster-secret jepsen"
               ;; The minimum, so that logs are compacted within a test.
               "snapshot-log-bytes 1mb"]
              (:set test)
              lines)
      (->> (map #(str % "\n")) str/join)
      (cu/write-file! config-file)))

(defn install-agent!
  "Installs the Java agent that plants bugs. Its jar holds only a manifest,
  which refers to the jar of the chaos harness."
  [test]
  (let [harness  (c/exec :find (str (:balsa test) "/chaos-tests/harness/target") :-name "balsa-chaos-harness-*.jar" :-print :-quit)
        manifest (Manifest.)
        jar      (File/createTempFile "agent" ".jar")]
    (doto (.getMainAttributes manifest)
      (.putValue "Manifest-Version" "1.0")
      (.putValue "Premain-Class" "dev.balsa.chaos.bug.NodeAgent")
      (.putValue "Class-Path" harness))
    (try (.close (JarOutputStream. (io/output-stream jar) manifest))
         (c/upload jar "/srv/agent.jar")
         (c/exec :mv "/srv/agent.jar" agent-file)
         (finally (.delete jar)))))

(defn faketime-env
  "Returns the environment in which a process reads its clock offset from
  clock-file. Monotonic clocks are unaffected, as when a machine's clock is set."
  []
  {:LD_PRELOAD                   (c/exec :ls (c/lit "/usr/lib/*/faketime/libfaketimeMT.so.1"))
   :FAKETIME_TIMESTAMP_FILE      clock-file
   :FAKETIME_NO_CACHE            1
   :FAKETIME_DONT_FAKE_MONOTONIC 1
   ;; With this workaround enabled, every timed wait of the JVM returns at once.
   :FAKETIME_FORCE_MONOTONIC_FIX 0
   :NO_FAKE_STAT                 1})

(defn java-opts
  [test]
  (str/join " " (remove nil? [;; Nodes in namespaces share /tmp, and have equal process IDs.
                              "-XX:-UsePerfData"
                              (:java-opts test)
                              (some->> (:bug test) (str "-javaagent:" agent-file "="))])))

(defn start!
  "Starts the current node, unless it is running."
  [test]
  (c/su
   (cu/start-daemon! {:chdir             dir
                      :logfile           log-file
                      :pidfile           pid-file
                      :match-executable? false}
                     "/usr/bin/env"
                     (for [[k v] (merge {:BALSA_JAVA_OPTS (java-opts test)}
                                        (when (:skew-clocks? test) (faketime-env)))]
                       (str (name k) "=" v))
                     (launcher test) :node config-file)))

(defn signal!
  "Signals the process in the pid file. Returns result, or :not-running."
  [result & options]
  (try+ (c/su (c/exec :start-stop-daemon :--stop :--pidfile pid-file options))
        result
        (catch [:type :jepsen.control/nonzero-exit :exit 1] _
          :not-running)))

(defn kill!
  "Kills the current node, and waits until its process is gone."
  []
  (signal! :killed :--retry "KILL/60" :--remove-pidfile))

(defn await-cluster
  "Waits until the node serves a command that needs every group."
  [node]
  (util/await-fn #(or (client/query node client/port :DBSIZE)
                      (throw (ex-info "The cluster is not ready" {:node node})))
                 {:log-message "Waiting for the cluster"
                  :log-interval 10000
                  :timeout     180000}))

(defn leader?
  "Does the node believe that it leads a group?"
  [node]
  (some-> (client/query node client/cluster-port :CLUSTER :NODES)
          (str/includes? "myself,master")))

;; removed is an atom with the set of nodes that have left the cluster.
(defrecord DB [removed]
  db/DB
  (setup! [_ test node]
    (c/su (c/exec :mkdir :-p dir)
          (configure! test node)
          (cu/write-file! "+0" clock-file)
          (when (:bug test)
            (install-agent! test)))
    (jepsen/synchronize test)
    (start! test)
    (await-cluster node))

  (teardown! [_ _test _node]
    (kill!)
    (c/su (c/exec :rm :-rf dir)))

  db/LogFiles
  (log-files [_ _test _node]
    {log-file "balsa.log" config-file "balsa.conf"})

  db/Kill
  (start! [_ test node]
    (if (@removed node) :removed (start! test)))

  (kill! [_ _test _node]
    (kill!))

  db/Pause
  (pause! [_ _test _node]
    (signal! :paused :--signal :STOP))

  (resume! [_ _test _node]
    (signal! :resumed :--signal :CONT))

  db/Primary
  (setup-primary! [_ _test _node])

  (primaries [_ test]
    (->> (:nodes test)
         (util/real-pmap #(when (leader? %) %))
         (filterv some?))))

(defn db
  []
  (DB. (atom #{})))
