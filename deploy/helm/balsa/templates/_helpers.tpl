{{- define "balsa.name" -}}
{{- if contains .Chart.Name .Release.Name }}{{ .Release.Name | trunc 40 | trimSuffix "-" }}{{ else }}{{ printf "%s-%s" .Release.Name .Chart.Name | trunc 40 | trimSuffix "-" }}{{ end }}
{{- end }}

{{- define "balsa.selector" -}}
app.kubernetes.io/name: {{ .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "balsa.labels" -}}
{{ include "balsa.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version }}
{{- end }}

{{- define "balsa.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{/* The member list, identical on every node. The names include the namespace because cluster-aware clients in other namespaces are redirected to them. */}}
{{- define "balsa.members" -}}
{{- $name := include "balsa.name" . }}
{{- $domain := printf "%s-nodes.%s.svc" $name .Release.Namespace }}
{{- $members := list }}
{{- range $i := until (int .Values.replicas) }}{{ $members = append $members (printf "%s-%d.%s" $name $i $domain) }}{{ end }}
{{- join "," $members }}
{{- end }}

{{- define "balsa.secret" -}}
{{ .Values.auth.existingSecret | default (printf "%s-auth" (include "balsa.name" .)) }}
{{- end }}

{{- define "balsa.tlsSecret" -}}
{{ .Values.tls.existingSecret | default (printf "%s-tls" (include "balsa.name" .)) }}
{{- end }}

{{/* TLS options of `balsa cluster` in a pod. */}}
{{- define "balsa.toolTls" -}}
{{ if .Values.tls.enabled }} --tls --cacert /etc/balsa/tls/ca.crt --cert /etc/balsa/tls/tls.crt --key /etc/balsa/tls/tls.key{{ end }}
{{- end }}

{{/* Formats a value for redis.conf. YAML parses yes as a boolean and large numbers as floats. */}}
{{- define "balsa.word" -}}
{{- if kindIs "bool" . }}{{ ternary "yes" "no" . }}
{{- else if kindIs "float64" . }}{{ int64 . }}
{{- else if eq (toString .) "" }}""
{{- else }}{{ . }}{{ end }}
{{- end }}

{{/* Renders .Values.config. Directives that the chart manages have their own values and are rejected here. */}}
{{- define "balsa.config" -}}
{{- $own := dict
    "port" "service.port" "tls-port" "tls.enabled" "cluster-port" "the chart" "raft-port" "the chart" "raft-bind" "the chart"
    "http-port" "the chart" "http-bind" "the chart" "http-tls" "the chart" "bind" "networkPolicy" "dir" "storage" "groups" "groups"
    "node-id" "the chart" "node-name" "the chart" "cluster-node" "replicas" "cluster-members" "replicas"
    "requirepass" "auth.existingSecret" "cluster-secret" "auth.existingSecret" "user" "users.existingSecret" "aclfile" "users.existingSecret"
    "tls-cluster" "tls.enabled" "tls-replication" "tls.enabled" "tls-auth-clients" "tls.authClients"
    "backup-to" "backup.to" "backup-every" "backup.every" "backup-for" "backup.for" "backup-retention" "backup.for" "backup-key-file" "backup.keySecret"
    "tls-cert-file" "tls.existingSecret" "tls-key-file" "tls.existingSecret" "tls-ca-cert-file" "tls.existingSecret" }}
{{- range $name, $value := .Values.config }}
{{- with get $own (lower $name) }}{{ fail (printf "config.%s is set by %s: remove it from config" $name .) }}{{ end }}
{{- range (kindIs "slice" $value | ternary $value (list $value)) }}
{{ $name }} {{ include "balsa.word" . }}
{{- end }}
{{- end }}
{{- end }}

{{/* Directives shared by nodes and proxies. */}}
{{- define "balsa.ports" -}}
bind * -::*
http-port 9121
http-bind *
{{- if .Values.tls.enabled }}
port 0
tls-port 6379
tls-cluster yes
tls-cert-file /etc/balsa/tls/tls.crt
tls-key-file /etc/balsa/tls/tls.key
tls-ca-cert-file /etc/balsa/tls/ca.crt
tls-auth-clients {{ .Values.tls.authClients }}
http-tls yes
{{- else }}
port 6379
{{- end }}
{{- end }}

{{- define "balsa.nodeConf" -}}
cluster-members {{ include "balsa.members" . }}
groups {{ .Values.groups }}
dir /data
{{ include "balsa.ports" . }}
{{- if .Values.tls.enabled }}
tls-replication yes
{{- end }}
{{- if .Values.users.existingSecret }}
aclfile /etc/balsa/users/users.acl
{{- end }}
{{- with .Values.backup }}
{{- if .to }}
backup-to {{ .to }}
backup-every {{ .every }}
backup-for {{ .for | default "\"\"" }}
{{- if .keySecret }}
backup-key-file /etc/balsa/backup/key
{{- end }}
{{- end }}
{{- end }}
{{- include "balsa.config" . }}
{{- end }}

{{- define "balsa.proxyConf" -}}
seeds {{ include "balsa.members" . | replace "," ":6479 " }}:6479
start-timeout-seconds 3600
{{ include "balsa.ports" . }}
{{- end }}

{{- define "balsa.securityContext" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities:
  drop: [ALL]
{{- end }}

{{- define "balsa.podSecurityContext" -}}
runAsNonRoot: true
runAsUser: 10001
runAsGroup: 10001
fsGroup: 10001
fsGroupChangePolicy: OnRootMismatch
seccompProfile:
  type: RuntimeDefault
{{- end }}

{{/* A pod is never killed for loading its data slowly: only /livez can cause a restart, and its first response may take an hour. */}}
{{- define "balsa.probes" -}}
{{- $scheme := .Values.tls.enabled | ternary "HTTPS" "HTTP" }}
startupProbe:
  httpGet: {path: /livez, port: http, scheme: {{ $scheme }}}
  periodSeconds: 2
  failureThreshold: 1800
livenessProbe:
  httpGet: {path: /livez, port: http, scheme: {{ $scheme }}}
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
readinessProbe:
  httpGet: {path: /readyz, port: http, scheme: {{ $scheme }}}
  periodSeconds: 3
  timeoutSeconds: 3
  failureThreshold: 2
{{- end }}
