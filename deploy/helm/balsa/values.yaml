# README.md describes each value; values.schema.json validates them.

# Number of nodes. Three tolerate one failure, five tolerate two. See README.md before scaling down.
replicas: 3
# Number of Raft groups that the keys are sharded over. An upgrade with another number migrates the slots online.
groups: 1
# Number of groups with which the cluster was created. Only tools that use `helm template` need it, to change `groups`.
initialGroups: 0

# Prefix of all object names. It cannot be changed later.
fullnameOverride: ""
commonLabels: {}
clusterDomain: cluster.local

image:
  repository: balsa
  # Defaults to the chart's appVersion.
  tag: ""
  # sha256:..., which takes precedence over the tag.
  digest: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Any directive: {maxmemory: 4gb, maxmemory-policy: allkeys-lru}. A change causes a rolling restart.
config: {}

auth:
  # A secret with the keys `password`, `username` (default) and `cluster-secret` (authenticates nodes to each other).
  # If empty, a secret is generated on the first installation and kept.
  existingSecret: ""
  # The key of the cluster secret in that secret, and that of a second one which the nodes accept during a rotation.
  clusterSecretKey: cluster-secret
  alternateSecretKey: ""

users:
  # A secret whose key `users.acl` has a line for each user, as in Redis' ACL files.
  existingSecret: ""

tls:
  enabled: false
  # A secret with tls.crt, tls.key and ca.crt. If empty and certManager is disabled, a CA is generated for this cluster.
  existingSecret: ""
  # Whether clients must present a certificate signed by the CA: "yes", "optional" or "no".
  authClients: "yes"
  # Additional host names for the certificate, such as that of a load balancer.
  extraNames: []
  # Replaces a node certificate that an earlier CA has signed. See README.md.
  reissue: false
  certManager:
    enabled: false
    issuerRef: {}

storage:
  size: 10Gi
  className: ""
  # Only for tools that use `helm template`: the size and className of re-created claims. It cannot be changed later.
  claimTemplate: {}

# Moves rarely used values from memory to disk. See README.md for the size that `storage` then needs.
tier:
  # The bytes of values that each node may keep on disk, such as 100Gi. If empty, the tier is disabled.
  size: ""
  # The place of the tier's files: the "data" volume, an "emptyDir", or a generic "ephemeral" volume.
  volume: data
  # The storage class of the ephemeral volume.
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
  # The entries of that secret, for a rotation. The first one encrypts, and all of them decrypt.
  keyNames: [key]
  verify:
    # A cron schedule, such as "0 3 * * *", for a job that reads the newest backup as a restore would.
    schedule: ""
    # The job also fails if the newest recovery point is older than this.
    maxAge: 1d

# Restores a backup at installation.
restore:
  # The backup's location, as s3://bucket/name or a directory in extraVolumeMounts.
  from: ""
  # Options of `balsa restore`, such as ["--at=2026-12-20T14:03:20Z"].
  options: []
  # Defaults to backup.credentials.
  credentials: ""
  # A secret whose key `key` decrypts the backup.
  keySecret: ""
  keyNames: [key]

upgrade:
  # Time that a hook waits for nodes that are down. It should be shorter than Helm's --timeout.
  waitSeconds: 240
  # Restarts nodes even while another node is down, which can stop the cluster.
  force: false

service:
  type: ClusterIP
  port: 6379
  annotations: {}

# Separate proxy pods, for large numbers of connections. If there are any, the service routes clients to them.
proxy:
  replicas: 0
  resources: {}
  affinity: {}
  podAnnotations: {}
  podLabels: {}
  extraEnv: []

metrics:
  # A secret with the `username` and `password` of a user that may only run INFO. If empty, a new cluster generates one.
  existingSecret: ""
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

# With "required", each node needs its own machine. With "preferred", nodes may share machines, as in a trial.
podAntiAffinity: required
topologySpread:
  # true prefers an even spread over zones, and "required" demands one over at least three zones.
  zones: true
affinity: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}
podLabels: {}
extraEnv: []
extraEnvFrom: []
extraVolumes: []
extraVolumeMounts: []
initContainers: []
sidecars: []
updateStrategy: {}

serviceAccount:
  create: false
  # Defaults to the name of the StatefulSet if the account is created, and otherwise to the namespace's default account.
  name: ""
  annotations: {}
  automountToken: false

# Leaves the user and group IDs to OpenShift, as its restricted profile requires.
openshift: false
# Fields that replace those of the chart's security contexts.
podSecurityContext: {}
containerSecurityContext: {}

# The pods that run before and after an upgrade, and for `helm test`.
hooks:
  # Defaults to 256Mi of memory, and to between 0.1 and 1 CPU.
  resources: {}
  podAnnotations: {}
  podLabels: {}

# Time before a stopping node is killed. It spends all but 45 seconds waiting, if its stop would break a quorum.
terminationGracePeriodSeconds: 120

test:
  # Any image with redis-cli, for `helm test`.
  image: redis:8
