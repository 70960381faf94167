(ns jepsen.balsa.remote
  "A transport that runs commands in the Linux namespaces of a node, instead of
  through SSH. The script in-namespaces creates the nodes."
  (:require [clojure.java.io :as io]
            [clojure.java.shell :as shell]
            [clojure.string :as str]
            [jepsen.control.core :as core]
            [jepsen.util :as util]))

(defn init-pid
  "Returns the process ID of a node's init process."
  [node]
  (let [file (io/file "/run/balsa-jepsen" node)]
    (when-not (.exists file)
      (throw (ex-info (str "Node " node " has no namespaces; run this command under in-namespaces")
                      {:node node})))
    (str/trim (slurp file))))

(defn node-file
  "Returns the file that an absolute path denotes in a node's mount namespace."
  [pid path]
  (io/file (str "/proc/" pid "/root" path)))

(defn copy!
  "Copies a file to another file or into a directory."
  [from to]
  (let [from (io/file from)
        to   (io/file to)]
    (io/copy from (if (.isDirectory to) (io/file to (.getName from)) to))))

(defrecord Namespaces [pid]
  core/Remote
  (connect [this conn-spec]
    (assoc this :pid (init-pid (:host conn-spec))))

  (disconnect! [_])

  (execute! [_ _context action]
    (merge action
           (shell/sh "nsenter" "--target" pid "--net" "--mount" "--pid" "--uts"
                     "bash" "-c" (:cmd action)
                     :in (:in action))))

  (upload! [_ _context local-paths remote-path _opts]
    (doseq [path (util/coll local-paths)]
      (copy! path (node-file pid remote-path))))

  (download! [_ _context remote-paths local-path _opts]
    (doseq [path (util/coll remote-paths)]
      (copy! (node-file pid path) local-path))))

(defn namespaces
  "Returns a Remote for nodes in namespaces."
  []
  (Namespaces. nil))
