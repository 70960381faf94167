# Each value is told in README.md; values.schema.json checks them.

# Nodes. One may be lost of three, two of five. Before there are fewer, take some out: see README.md.
replicas: 3
# Raft groups that the keys are spread over. A cluster keeps the number that it was founded with.
groups: 1

image:
  repository: balsa
  # Empty: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Any directive: {maxmemory: 4gb, maxmemory-policy: allkeys-lru}. A change restarts one node after the other.
config: {}

auth:
  # A secret with the keys `password`, `username` (default) and `cluster-secret` (what nodes know of each other).
  # Empty: one is made at the first installation and kept from then on.
  existingSecret: ""

users:
  # A secret whose key `users.acl` has a line for each user, as in Redis' ACL files.
  existingSecret: ""

tls:
  enabled: false
  # A secret with tls.crt, tls.key and ca.crt. Empty, and no certManager: an authority is made for this cluster alone.
  existingSecret: ""
  # Whether clients must show a certificate of the authority: "yes", "optional" or "no".
  authClients: "yes"
  certManager:
    enabled: false
    issuerRef: {}

storage:
  size: 10Gi
  className: ""

backup:
  # s3://bucket/name. Empty: none are kept.
  to: ""
  every: 6h
  # How long a moment can be restored. Empty: for ever.
  for: 7d
  # A secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and maybe AWS_REGION and AWS_ENDPOINT_URL.
  credentials: ""
  # A secret whose key `key` seals the backups. Empty: they are not sealed.
  keySecret: ""

service:
  type: ClusterIP
  port: 6379
  annotations: {}

# Fronts of their own, for many connections. Clients of the service then reach these.
proxy:
  replicas: 0
  resources: {}

metrics:
  serviceMonitor:
    enabled: false
    interval: 15s
    labels: {}
  rules:
    enabled: false
    labels: {}

# A dashboard for Grafana, as a ConfigMap that its sidecar finds.
dashboards:
  enabled: false
  labels:
    grafana_dashboard: "1"

networkPolicy:
  enabled: false
  # Who may connect as a client, as in NetworkPolicy's `from`. Empty: everybody.
  clients: []

podDisruptionBudget:
  enabled: true

resources:
  requests:
    cpu: 500m
    memory: 1Gi
  limits:
    memory: 1Gi

# Nodes are spread over machines always, and over zones where there are some.
topologySpread:
  zones: true
affinity: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}
podLabels: {}
extraEnv: []

# How long a node may take to hand over and stop before it is killed.
terminationGracePeriodSeconds: 120

test:
  # Any image with redis-cli, for `helm test`.
  image: redis:7.2
