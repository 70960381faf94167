replicas: 5
groups: 4
config:
  maxmemory: 4gb
  maxmemory-policy: allkeys-lru
  arena-max-bytes: 17179869184
  rdbcompression: yes
  save: ""
  client-output-buffer-limit: [normal 0 0 0, pubsub 32mb 8mb 60]
users: {existingSecret: balsa-users}
backup: {to: "s3://bucket/prod", every: 1h, for: 30d, credentials: bucket-keys, keySecret: backup-key, verify: {schedule: "0 3 * * *"}}
tls: {enabled: true, authClients: "optional"}
storage: {size: 50Gi, className: fast}
service: {type: LoadBalancer, port: 6380, annotations: {a: b}}
proxy: {replicas: 2, resources: {limits: {memory: 512Mi}}}
metrics: {serviceMonitor: {enabled: true, labels: {release: prometheus}}, rules: {enabled: true}}
dashboards: {enabled: true}
networkPolicy: {enabled: true, clients: [{namespaceSelector: {}}]}
image: {repository: registry.example/balsa, tag: "2.0", pullSecrets: [{name: key}]}
affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: disk, operator: Exists}]}]}}}
nodeSelector: {a: b}
tolerations: [{key: a, operator: Exists}]
priorityClassName: high
podAnnotations: {a: b}
podLabels: {c: d}
extraEnv: [{name: BALSA_JAVA_OPTS, value: -Xmx256m}]
