# The images of compose.yaml. Balsa itself is mounted at /balsa.
FROM eclipse-temurin:25-jdk AS node
RUN apt-get update \
    && apt-get install -y --no-install-recommends iptables libfaketime openssh-server sudo \
    && rm -rf /var/lib/apt/lists/* \
    && mkdir -p /run/sshd
CMD ["/usr/sbin/sshd", "-D", "-e"]

FROM clojure:temurin-25-lein AS control
RUN apt-get update \
    && apt-get install -y --no-install-recommends gnuplot-nox graphviz openssh-client \
    && rm -rf /var/lib/apt/lists/*
WORKDIR /jepsen
COPY project.clj ./
RUN lein deps
ENTRYPOINT ["lein"]
