{{- /* The claims are declared here because the size in a StatefulSet's volumeClaimTemplates is immutable. */}}
{{- $name := include "balsa.name" . }}
{{- range $i := until (int .Values.replicas) }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-{{ $name }}-{{ $i }}
  labels: {{- include "balsa.labels" $ | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  accessModes: [ReadWriteOnce]
  {{- with $.Values.storage.className }}
  storageClassName: {{ . }}
  {{- end }}
  resources:
    requests:
      storage: {{ $.Values.storage.size }}
{{- end }}
