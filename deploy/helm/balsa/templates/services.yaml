{{- $name := include "balsa.name" . }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "balsa.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector:
    {{- include "balsa.selector" . | nindent 4 }}
    app.kubernetes.io/component: {{ gt (int .Values.proxy.replicas) 0 | ternary "proxy" "node" }}
  ports:
    - {name: redis, port: {{ .Values.service.port }}, targetPort: redis}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nodes
  labels:
    {{- include "balsa.labels" . | nindent 4 }}
    app.kubernetes.io/component: nodes
spec:
  clusterIP: None
  # Nodes must find each other to become ready.
  publishNotReadyAddresses: true
  selector:
    {{- include "balsa.selector" . | nindent 4 }}
    app.kubernetes.io/component: node
  ports:
    - {name: redis, port: 6379, targetPort: redis}
    - {name: cluster, port: 6479, targetPort: cluster}
    - {name: raft, port: 16379, targetPort: raft}
    - {name: http, port: 9121, targetPort: http}
    {{- with include "balsa.sentinelPort" . }}
    - {name: sentinel, port: {{ . }}, targetPort: sentinel}
    {{- end }}
