# A control node and five nodes for the Jepsen tests; see docs/development/jepsen.md.
name: balsa-jepsen

x-node: &node
  build: {context: ., target: node}
  # The init process reaps the Balsa processes that the test kills.
  init: true
  # For iptables within the container's own network namespace.
  cap_add: [NET_ADMIN]
  depends_on:
    keys: {condition: service_completed_successfully}
  volumes:
    - ../..:/balsa:ro
    - ssh:/root/.ssh:ro

services:
  # Generates the key with which the control node logs in to the nodes.
  keys:
    build: {context: ., target: node}
    command:
      - sh
      - -ec
      - |
        cd /root/.ssh
        chmod 700 .
        [ -f id_rsa ] || ssh-keygen -q -t rsa -m PEM -N '' -f id_rsa
        cp id_rsa.pub authorized_keys
        echo 'UserKnownHostsFile /dev/null' >config
    volumes: ["ssh:/root/.ssh"]

  n1: {<<: *node, hostname: n1}
  n2: {<<: *node, hostname: n2}
  n3: {<<: *node, hostname: n3}
  n4: {<<: *node, hostname: n4}
  n5: {<<: *node, hostname: n5}

  # docker compose run --rm control run test --workload append --nemesis all
  control:
    build: {context: ., target: control}
    profiles: [control]
    depends_on: [n1, n2, n3, n4, n5]
    volumes:
      - .:/jepsen
      - ssh:/root/.ssh:ro

volumes:
  ssh:
