# README.md describes each value; values.schema.json validates them.

# Number of nodes. Three tolerate one failure, five tolerate two. See README.md before scaling down.
replicas: 3
# Number of Raft groups that the keys are sharded over. The value applies to a new cluster and cannot be changed here later.
groups: 1

image:
  repository: balsa
  # Defaults to the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Any directive: {maxmemory: 4gb, maxmemory-policy: allkeys-lru}. A change causes a rolling restart.
config: {}

auth:
  # A secret with the keys `password`, `username` (default) and `cluster-secret` (authenticates nodes to each other).
  # If empty, a secret is generated on the first installation and kept.
  existingSecret: ""

users:
  # A secret whose key `users.acl` has a line for each user, as in Redis' ACL files.
  existingSecret: ""

tls:
  enabled: false
  # A secret with tls.crt, tls.key and ca.crt. If empty and certManager is disabled, a CA is generated for this cluster.
  existingSecret: ""
  # Whether clients must present a certificate signed by the CA: "yes", "optional" or "no".
  authClients: "yes"
  certManager:
    enabled: false
    issuerRef: {}

storage:
  size: 10Gi
  className: ""

backup:
  # Backup destination, as s3://bucket/name. If empty, backups are disabled.
  to: ""
  every: 6h
  # Retention period for point-in-time recovery. If empty, backups are kept forever.
  for: 7d
  # A secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and optionally AWS_REGION and AWS_ENDPOINT_URL.
  credentials: ""
  # A secret whose key `key` encrypts the backups. If empty, they are not encrypted.
  keySecret: ""

service:
  type: ClusterIP
  port: 6379
  annotations: {}

# Separate proxy pods, for large numbers of connections. If there are any, the service routes clients to them.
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

# A Grafana dashboard, as a ConfigMap for Grafana's sidecar to discover.
dashboards:
  enabled: false
  labels:
    grafana_dashboard: "1"

networkPolicy:
  enabled: false
  # Allowed clients, in the format of NetworkPolicy's `from`. If empty, all are allowed.
  clients: []

podDisruptionBudget:
  enabled: true

resources:
  requests:
    cpu: 500m
    memory: 1Gi
  limits:
    memory: 1Gi

# Nodes are always spread over machines, and also over zones if there are any.
topologySpread:
  zones: true
affinity: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}
podLabels: {}
extraEnv: []

# Time that a node has to transfer leadership and stop before it is killed.
terminationGracePeriodSeconds: 120

test:
  # Any image with redis-cli, for `helm test`.
  image: redis:7.2
