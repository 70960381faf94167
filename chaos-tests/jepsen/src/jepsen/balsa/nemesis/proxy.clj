(ns jepsen.balsa.nemesis.proxy
  "Kills and pauses one proxy at a time, independently of the node on its host.
  Partitions and clock skews affect a whole host, and so include its proxy."
  (:require [jepsen.balsa.client :as client]
            [jepsen.balsa.db :as db]
            [jepsen.control :as c]
            [jepsen.generator :as gen]
            [jepsen.nemesis :as n]
            [jepsen.random :as rand]))

(defn faults
  "Returns the faults of proxies that the :faults of a test with :proxies imply."
  [opts]
  (when (pos? (:proxies opts))
    (keep {:kill :kill-proxy :pause :pause-proxy} (sort (:faults opts)))))

(defrecord Nemesis []
  n/Reflection
  (fs [_] #{:heal-proxies :kill-proxy :pause-proxy})

  n/Nemesis
  (setup! [this _test] this)

  (invoke! [_ test {:keys [f] :as op}]
    (let [hosts (client/proxy-hosts test)]
      (assoc op :value (c/on-nodes test (if (= :heal-proxies f) hosts [(rand/nth hosts)])
                                   (fn [_ _]
                                     (case f
                                       :heal-proxies (do (db/resume! :proxy) (db/start! test :proxy))
                                       :kill-proxy   (db/kill! :proxy)
                                       :pause-proxy  (db/pause! :proxy)))))))

  (teardown! [_ _test]))

(defn package
  [opts]
  (when-let [fs (seq (faults opts))]
    (let [heal {:type :info :f :heal-proxies}]
      {:nemesis         (Nemesis.)
       :generator       (->> (cycle fs)
                             (mapcat (fn [f] [{:type :info :f f} heal]))
                             (gen/stagger (:interval opts)))
       :final-generator heal
       :perf            #{{:name "proxy" :start (set fs) :stop #{:heal-proxies} :color "#B1E9A0"}}})))
