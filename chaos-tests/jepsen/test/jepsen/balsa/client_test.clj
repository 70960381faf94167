(ns jepsen.balsa.client-test
  (:require [clojure.test :refer [are deftest]]
            [jepsen.balsa.client :as client])
  (:import (redis.clients.jedis.exceptions JedisConnectionException JedisDataException)))

(deftest outcomes
  (are [expected read-only? error]
       (= expected ((juxt :type (comp first :error)) (client/complete-with-error {} read-only? error)))
    [:fail :refused]    false (JedisDataException. "TRYAGAIN the group is overloaded")
    [:fail :not-sent]   false (ex-info "Connection refused" {:type ::client/not-sent})
    [:info :no-reply]   false (JedisConnectionException. "Read timed out")
    [:fail :no-reply]   true  (JedisConnectionException. "Read timed out")
    [:info :unexpected] false (JedisDataException. "ERR syntax error")
    [:info :unexpected] false (ex-info "Error inside a reply: TRYAGAIN" {})))
