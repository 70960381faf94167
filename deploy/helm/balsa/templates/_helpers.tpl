{{- define "balsa.name" -}}
{{- if .Values.fullnameOverride }}{{ .Values.fullnameOverride }}
{{- else if contains .Chart.Name .Release.Name }}{{ .Release.Name | trunc 40 | trimSuffix "-" }}{{ else }}{{ printf "%s-%s" .Release.Name .Chart.Name | trunc 40 | trimSuffix "-" }}{{ end }}
{{- end }}

{{- define "balsa.selector" -}}
app.kubernetes.io/name: {{ .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "balsa.nodeSelector" -}}
{{ include "balsa.selector" . }}
app.kubernetes.io/component: node
{{- end }}

{{- define "balsa.labels" -}}
{{ include "balsa.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version }}
{{- with .Values.commonLabels }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- define "balsa.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}{{ with .Values.image.digest }}@{{ . }}{{ end }}
{{- end }}

{{- define "balsa.domain" -}}
{{ include "balsa.name" . }}-nodes.{{ .Release.Namespace }}.svc
{{- end }}

{{/* The member list, identical on every node. The names include the namespace because cluster-aware clients in other namespaces are redirected to them. */}}
{{- define "balsa.members" -}}
{{- $name := include "balsa.name" . }}
{{- $domain := include "balsa.domain" . }}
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

{{/* The host names in the nodes' certificate, as JSON. */}}
{{- define "balsa.certificateNames" -}}
{{- $name := include "balsa.name" . }}
{{- $suffix := printf "%s.svc" .Release.Namespace }}
{{- $full := printf "%s.%s" $suffix (.Values.clusterDomain | default "cluster.local") }}
{{- $hosts := list "localhost" (printf "*.%s-nodes.%s" $name $suffix) (printf "*.%s-nodes.%s" $name $full) }}
{{- range $service := list $name (printf "%s-nodes" $name) }}
{{- $hosts = append $hosts $service }}
{{- range list $.Release.Namespace $suffix $full }}{{ $hosts = append $hosts (printf "%s.%s" $service .) }}{{ end }}
{{- end }}
{{- concat $hosts (.Values.tls.extraNames | default list) | toJson }}
{{- end }}

{{/* The specification of a claim. Argument: a map with size and className. */}}
{{- define "balsa.claimSpec" -}}
accessModes: [ReadWriteOnce]
{{- with .className }}
storageClassName: {{ . | quote }}
{{- end }}
resources:
  requests:
    storage: {{ .size }}
{{- end }}

{{/* TLS options of `balsa cluster` in a pod. */}}
{{- define "balsa.toolTls" -}}
{{ if .Values.tls.enabled }} --tls --cacert /etc/balsa/tls/ca.crt --cert /etc/balsa/tls/tls.crt --key /etc/balsa/tls/tls.key{{ end }}
{{- end }}

{{/* Formats a value for redis.conf. YAML parses yes as a boolean and large numbers as floats. */}}
{{- define "balsa.word" -}}
{{- if kindIs "bool" . }}{{ ternary "yes" "no" . }}
{{- else if kindIs "float64" . }}{{ eq (floor .) . | ternary (int64 .) . }}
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
    "cluster-alternate-secret" "auth.alternateSecretKey" "tier-max-bytes" "tier.size" "tier-dir" "tier.volume"
    "backup-to" "backup.to" "backup-every" "backup.every" "backup-for" "backup.for" "backup-retention" "backup.for" "backup-key-file" "backup.keySecret"
    "tls-cert-file" "tls.existingSecret" "tls-key-file" "tls.existingSecret" "tls-ca-cert-file" "tls.existingSecret" }}
{{- range $name, $value := .Values.config }}
{{- with get $own (lower $name) }}{{ fail (printf "config.%s is set by %s: remove it from config" $name .) }}{{ end }}
{{- range (kindIs "slice" $value | ternary $value (list $value)) }}
{{ $name }} {{ include "balsa.word" . }}
{{- end }}
{{- end }}
{{- end }}

{{/* The value of config.sentinel-port, or nothing if the port is disabled. */}}
{{- define "balsa.sentinelPort" -}}
{{- with get (.Values.config | default dict) "sentinel-port" | int }}{{ . }}{{ end }}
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

{{/* The directives whose change needs a restart. Running nodes learn of new members and groups from the cluster map. */}}
{{- define "balsa.nodeConf" -}}
dir /data
{{ include "balsa.ports" . }}
{{- if .Values.tls.enabled }}
tls-replication yes
{{- end }}
{{- if .Values.users.existingSecret }}
aclfile /etc/balsa/users/users.acl
{{- end }}
{{- with (.Values.tier).size }}
tier-max-bytes {{ include "balsa.bytes" . }}
{{- end }}
{{- if include "balsa.tierVolumeKind" . }}
tier-dir /tier
{{- end }}
{{- with .Values.backup }}
{{- if .to }}
backup-to {{ .to }}
backup-every {{ .every }}
backup-for {{ .for | default "\"\"" }}
{{- if .keySecret }}
backup-key-file {{ include "balsa.backupKeys" . }}
{{- end }}
{{- end }}
{{- end }}
{{- include "balsa.config" . }}
{{- end }}

{{- define "balsa.proxyConf" -}}
start-timeout-seconds 3600
{{ include "balsa.ports" . }}
{{- end }}

{{/* The key files for the values under backup or restore. */}}
{{- define "balsa.backupKeys" -}}
/etc/balsa/backup/{{ .keyNames | default (list "key") | join ":/etc/balsa/backup/" }}
{{- end }}

{{- define "balsa.clusterSecretFile" -}}
/etc/balsa/auth/{{ .Values.auth.clusterSecretKey | default "cluster-secret" }}
{{- end }}
