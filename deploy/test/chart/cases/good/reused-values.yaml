# `helm upgrade --reuse-values` keeps the defaults of the previous chart, which lack these values.
tls: {enabled: true, certManager: {enabled: true, issuerRef: {name: ours}}, extraNames: null, reissue: null}
storage: {claimTemplate: null}
proxy: {replicas: 1, affinity: null, podAnnotations: null, podLabels: null, extraEnv: null}
metrics: {existingSecret: null}
image: {digest: null}
initialGroups: null
fullnameOverride: null
commonLabels: null
clusterDomain: null
restore: null
tier: null
upgrade: null
podAntiAffinity: null
extraEnvFrom: null
extraVolumes: null
extraVolumeMounts: null
initContainers: null
sidecars: null
updateStrategy: null
serviceAccount: null
openshift: null
podSecurityContext: null
containerSecurityContext: null
hooks: null
