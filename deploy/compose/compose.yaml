# A three-node trial cluster on one machine; see README.md in this directory.
name: balsa

x-node: &node
  image: ${BALSA_IMAGE:-balsa}
  command: [node]
  restart: unless-stopped
  stop_grace_period: 60s
  read_only: true
  tmpfs: [/tmp]
  mem_limit: ${BALSA_MEMORY:-1g}
  environment:
    BALSA_CLUSTER_MEMBERS: node1,node2,node3
    BALSA_REQUIREPASS: ${BALSA_PASSWORD:?set a password, such as BALSA_PASSWORD=secret}

services:
  node1:
    <<: *node
    hostname: node1
    ports: ["127.0.0.1:${BALSA_PORT:-6379}:6379"]
    volumes: [node1:/data]
  node2:
    <<: *node
    hostname: node2
    volumes: [node2:/data]
  node3:
    <<: *node
    hostname: node3
    volumes: [node3:/data]

volumes:
  node1:
  node2:
  node3:
