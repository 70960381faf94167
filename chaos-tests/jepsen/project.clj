(defproject jepsen.balsa "0.1.0-SNAPSHOT"
  :description "Jepsen tests for Balsa"
  :license {:name "Apache-2.0"
            :url  "https://www.apache.org/licenses/LICENSE-2.0"}
  :dependencies [[org.clojure/clojure "1.12.3"]
                 [org.clojure/data.json "2.5.1"]
                 [jepsen "0.3.10"]
                 [redis.clients/jedis "5.2.0" :exclusions [org.slf4j/slf4j-api]]]
  :main jepsen.balsa
  :aliases {"judge" ["run" "-m" "jepsen.balsa.judge"]}
  :jvm-opts ["-Xmx6g" "-Djava.awt.headless=true"]
  :repl-options {:init-ns jepsen.balsa})
