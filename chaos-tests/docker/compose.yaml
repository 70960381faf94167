# Five nodes and the harness, one container each; see docs/development/chaos.md.
name: balsa-chaos

x-node: &node
  image: balsa-chaos
  build:
    context: ../..
    dockerfile: chaos-tests/docker/Dockerfile
  # For iptables and tc within the container's own network namespace.
  cap_add: [NET_ADMIN]
  # The harness itself restarts the nodes that it kills.
  restart: "no"

services:
  node1:
    <<: *node
    container_name: balsa-chaos-1
    command: [node, "1"]
    networks: {nodes: {ipv4_address: 10.78.0.1}}
    volumes: ["data1:/data"]
  node2:
    <<: *node
    container_name: balsa-chaos-2
    command: [node, "2"]
    networks: {nodes: {ipv4_address: 10.78.0.2}}
    volumes: ["data2:/data"]
  node3:
    <<: *node
    container_name: balsa-chaos-3
    command: [node, "3"]
    networks: {nodes: {ipv4_address: 10.78.0.3}}
    volumes: ["data3:/data"]
  node4:
    <<: *node
    container_name: balsa-chaos-4
    command: [node, "4"]
    networks: {nodes: {ipv4_address: 10.78.0.4}}
    volumes: ["data4:/data"]
  node5:
    <<: *node
    container_name: balsa-chaos-5
    command: [node, "5"]
    networks: {nodes: {ipv4_address: 10.78.0.5}}
    volumes: ["data5:/data"]

  # docker compose run --rm control --time 5m --faults kill,partition
  control:
    image: balsa-chaos
    entrypoint: [/balsa/chaos-tests/docker/start, control]
    depends_on: [node1, node2, node3, node4, node5]
    networks: {nodes: {ipv4_address: 10.78.0.100}}
    volumes:
      - /var/run/docker.sock:/var/run/docker.sock
      - ./out:/out

networks:
  nodes:
    ipam:
      config:
        - subnet: 10.78.0.0/24
          gateway: 10.78.0.254

volumes:
  data1:
  data2:
  data3:
  data4:
  data5:
