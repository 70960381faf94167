(ns jepsen.balsa.db
  "Configures, starts and stops Balsa nodes and proxies. Every host needs a JDK 25
  and a built checkout of Balsa."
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
(def agent-file (str dir "/agent.jar"))

;; A role is :node or :proxy, the command that starts the process.
(defn config-file [role] (str dir "/" (name role) ".conf"))
(defn log-file [role] (str dir "/" (name role) ".log"))
(defn pid-file [role] (str dir "/" (name role) ".pid"))

(def secret "jepsen")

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

(defn roles
  "Returns the roles of the processes on a host."
  [test node]
  (if (some #{node} (client/proxy-hosts test)) [:node :proxy] [:node]))

(defn- write-config!
  [lines role]
  (cu/write-file! (str/join (map #(str % "\n") lines)) (config-file role)))

(defn configure!
  "Writes the configuration of the current node, with additional lines."
  [test node & lines]
  (-> (concat [(str "dir " data-dir)
               (str "node-name " node)
               (str "cluster-members " (str/join "," (:nodes test)))
               (str "groups " (:groups test))
               (str "read-consistency " (:read-consistency test))
               "bind 0.0.0.0"
               "protected-mode no"
               (str "cluster-secret " secret)
               ;; The minimum, so that logs are compacted within a test.
               "snapshot-log-bytes 1mb"]
              (:set test)
              lines)
      (write-config! :node)))

(defn configure-proxy!
  [test]
  (write-config! [(str "port " client/proxy-port)
                  "bind 0.0.0.0"
                  "protected-mode no"
                  (str "masterauth " secret)
                  (str/join " " (cons "seeds" (map #(str % ":" client/cluster-port) (:nodes test))))]
                 :proxy))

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
  "Starts a process on the current host, unless it is running."
  [test role]
  (c/su
   (cu/start-daemon! {:chdir             dir
                      :logfile           (log-file role)
                      :pidfile           (pid-file role)
                      :match-executable? false}
                     "/usr/bin/env"
                     (for [[k v] (merge {:BALSA_JAVA_OPTS (java-opts test)}
                                        (when (:skew-clocks? test) (faketime-env)))]
                       (str (name k) "=" v))
                     (launcher test) role (config-file role))))

(defn signal!
  "Signals a process on the current host. Returns result, or :not-running."
  [role result & options]
  (try+ (c/su (c/exec :start-stop-daemon :--stop :--pidfile (pid-file role) options))
        result
        (catch [:type :jepsen.control/nonzero-exit :exit 1] _
          :not-running)))

(defn kill!
  "Kills a process on the current host, and waits until it is gone."
  [role]
  (signal! role :killed :--retry "KILL/60" :--remove-pidfile))

(defn pause!
  [role]
  (signal! role :paused :--signal :STOP))

(defn resume!
  [role]
  (signal! role :resumed :--signal :CONT))

(defn await-cluster
  "Waits until a process serves a command that needs every group."
  [node role]
  (util/await-fn #(or (client/query node ({:node client/port :proxy client/proxy-port} role) :DBSIZE)
                      (throw (ex-info "The cluster is not ready" {:node node :role role})))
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
          (configure-proxy! test)
          (cu/write-file! "+0" clock-file)
          (when (:bug test)
            (install-agent! test)))
    (jepsen/synchronize test)
    (doseq [role (roles test node)]
      (start! test role)
      (await-cluster node role)))

  (teardown! [_ _test _node]
    (run! kill! [:proxy :node])
    (c/su (c/exec :rm :-rf dir)))

  db/LogFiles
  (log-files [_ test node]
    (mapcat (juxt log-file config-file) (roles test node)))

  db/Kill
  (start! [_ test node]
    (if (@removed node) :removed (start! test :node)))

  (kill! [_ _test _node]
    (kill! :node))

  db/Pause
  (pause! [_ _test _node]
    (pause! :node))

  (resume! [_ _test _node]
    (resume! :node))

  db/Primary
  (setup-primary! [_ _test _node])

  (primaries [_ test]
    (->> (:nodes test)
         (util/real-pmap #(when (leader? %) %))
         (filterv some?))))

(defn db
  []
  (DB. (atom #{})))
