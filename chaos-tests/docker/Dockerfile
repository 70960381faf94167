# One image for nodes and the harness, from the output of `mvn -Dmaven.test.skip=true package`. The build context is the repository root.
FROM eclipse-temurin:25-jdk
RUN apt-get update && apt-get install -y --no-install-recommends docker.io iproute2 iptables \
    && rm -rf /var/lib/apt/lists/*
WORKDIR /balsa
COPY balsa ./
COPY node/target/balsa-node-*.jar node/target/
COPY node/target/lib node/target/lib
COPY node/target/classes/dev/balsa/node/cli node/target/classes/dev/balsa/node/cli
COPY chaos-tests/harness/target/balsa-chaos-harness-*.jar chaos-tests/harness/target/
COPY chaos-tests/docker/start chaos-tests/docker/control chaos-tests/docker/
ENTRYPOINT ["/balsa/chaos-tests/docker/start"]
