(ns jepsen.balsa.client
  "Connections that never retry, and the mapping of errors to outcomes. The
  mapping follows \"Outcomes and retries\" in docs/guarantees.md."
  (:require [clojure.string :as str])
  (:import (java.nio.charset StandardCharsets)
           (java.util List)
           (redis.clients.jedis DefaultJedisClientConfig HostAndPort Jedis)
           (redis.clients.jedis.commands ProtocolCommand)
           (redis.clients.jedis.exceptions JedisConnectionException JedisDataException)))

(def port
  "The port on which any node accepts any command."
  6379)

(def cluster-port
  "The port for cluster-aware clients, on which followers serve reads."
  6479)

(def proxy-port
  "The port of a proxy, which shares its host with a node."
  6380)

(def timeout-ms
  "Exceeds write-recovery-timeout-millis, so that clients see recovered writes."
  12000)

(def refusals
  "The error codes which promise that a command was not and will not be executed."
  #{"BUSY" "CLUSTERDOWN" "MISCONF" "MOVED" "OOM" "TRYAGAIN"})

(defn- decode
  [reply]
  (cond (bytes? reply)             (String. ^bytes reply StandardCharsets/UTF_8)
        (instance? List reply)     (mapv decode reply)
        ;; The other commands of the transaction ran, whatever this error's code is.
        (instance? Throwable reply) (throw (ex-info (str "Error inside a reply: " (ex-message reply)) {}))
        :else                      reply))

(defn- send!
  [^Jedis jedis [command & args]]
  (let [raw (.getBytes (name command) StandardCharsets/UTF_8)]
    (decode (.sendCommand jedis
                          (reify ProtocolCommand (getRaw [_] raw))
                          ^"[Ljava.lang.String;" (into-array String (map #(if (keyword? %) (name %) (str %)) args))))))

(defn connection
  "Returns a connection that opens its socket on first use, and again after an
  error. Options are :port, :timeout-ms, and :greeting, a command to send on
  each new socket."
  ([node]
   (connection node {}))
  ([node opts]
   (merge {:node node :port port :timeout-ms timeout-ms :socket (atom nil)} opts)))

(defn proxy-hosts
  [test]
  (vec (take (:proxies test) (:nodes test))))

(defn routed-connection
  "Returns the connection for the clients of a node. If the test has proxies, only
  the clients of the last node connect to that node, and the others to a proxy."
  [test node]
  (let [proxies (zipmap (butlast (:nodes test)) (cycle (proxy-hosts test)))]
    (if-let [host (proxies node)]
      (connection host {:port proxy-port})
      (connection node))))

(defn replica-connection
  "Returns a connection that reads from the replicas of a node."
  [node]
  (connection node {:port cluster-port :greeting [:READONLY]}))

(defn close!
  [conn]
  (when-let [^Jedis jedis (first (reset-vals! (:socket conn) nil))]
    (try (.close jedis)
         (catch JedisConnectionException _))))

(defmacro ^:private preparing
  "Evaluates a body that cannot change data, and marks its connection errors."
  [& body]
  `(try ~@body
        (catch JedisConnectionException e#
          (throw (ex-info (ex-message e#) {:type ::not-sent} e#)))))

(defn- socket!
  [{:keys [node port timeout-ms greeting socket]}]
  (or @socket
      (preparing
       (let [config (-> (DefaultJedisClientConfig/builder) (.timeoutMillis timeout-ms) .build)
             jedis  (reset! socket (Jedis. (HostAndPort. node port) config))]
         (some->> greeting (send! jedis))
         jedis))))

(defn call!
  "Sends one command, such as (call! conn :GET \"x\"), and returns its reply."
  [conn & command]
  (send! (socket! conn) command))

(defn transact!
  "Runs commands between MULTI and EXEC, and returns their replies."
  [conn commands]
  (let [jedis (socket! conn)]
    (preparing (run! (partial send! jedis) (cons [:MULTI] commands)))
    (send! jedis [:EXEC])))

(defn query
  "Sends one command on a new connection. Returns nil if the node does not
  answer within a second, or answers with an error."
  [node port & command]
  (let [conn (connection node {:port port :timeout-ms 1000})]
    (try (apply call! conn command)
         (catch JedisConnectionException _)
         (catch JedisDataException _)
         (catch clojure.lang.ExceptionInfo _)
         (finally (close! conn)))))

(defn error-code
  [e]
  (when (instance? JedisDataException e)
    (first (str/split (ex-message e) #" "))))

(defn complete-with-error
  "Completes an operation that threw. The outcome is :fail if the command was
  refused or never sent, or if it only reads, and :info otherwise."
  [op read-only? e]
  (let [unknown     (if read-only? :fail :info)
        [type kind] (cond (= ::not-sent (:type (ex-data e)))       [:fail :not-sent]
                          (refusals (error-code e))                [:fail :refused]
                          (instance? JedisConnectionException e)   [unknown :no-reply]
                          :else                                    [unknown :unexpected])]
    (assoc op :type type :error [kind (or (ex-message e) (str e))])))

(defmacro with-errors
  "Evaluates a body that completes op, and turns exceptions into completions.
  An error closes the socket, which could still deliver a late reply or be
  inside MULTI. A pause keeps a dead node's clients from using up the rate."
  [conn op read-only? & body]
  `(try ~@body
        (catch Exception e#
          (close! ~conn)
          (let [op# (complete-with-error ~op ~read-only? e#)]
            (when (= :fail (:type op#))
              (Thread/sleep 500))
            op#))))
