{{- $name := include "balsa.name" . }}
{{- if and .Values.podDisruptionBudget.enabled (gt (int .Values.replicas) 1) }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{- include "balsa.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "balsa.selector" . | nindent 6 }}
      app.kubernetes.io/component: node
{{- end }}
{{- if and .Values.podDisruptionBudget.enabled (gt (int .Values.proxy.replicas) 1) }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}-proxy
  labels: {{- include "balsa.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "balsa.selector" . | nindent 6 }}
      app.kubernetes.io/component: proxy
{{- end }}
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  labels: {{- include "balsa.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "balsa.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # Non-cluster clients, cluster-aware clients and metrics scrapers.
    - ports:
        - port: redis
        - port: cluster
        - port: http
        {{- with include "balsa.sentinelPort" . }}
        - port: sentinel
        {{- end }}
      {{- with .Values.networkPolicy.clients }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
    # Traffic between nodes and proxies.
    - from:
        - podSelector:
            matchLabels: {{- include "balsa.selector" . | nindent 14 }}
{{- end }}
