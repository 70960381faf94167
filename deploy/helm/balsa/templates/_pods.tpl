{{/* Parts of pod specifications. */}}

{{/* Renders a list of a default map and a map of overrides. A null removes a key. */}}
{{- define "balsa.overridden" -}}
{{- $result := first . }}
{{- range $key, $value := last . }}
{{- if kindIs "invalid" $value }}{{ $_ := unset $result $key }}{{ else }}{{ $_ := set $result $key $value }}{{ end }}
{{- end }}
{{- toYaml $result }}
{{- end }}

{{- define "balsa.securityContext" -}}
{{- $defaults := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) }}
{{- include "balsa.overridden" (list $defaults .Values.containerSecurityContext) }}
{{- end }}

{{/* OpenShift assigns the user and the groups from the range of the namespace, and rejects others. */}}
{{- define "balsa.podSecurityContext" -}}
{{- $defaults := dict "runAsNonRoot" true "fsGroupChangePolicy" "OnRootMismatch" "seccompProfile" (dict "type" "RuntimeDefault") }}
{{- if not .Values.openshift }}{{ $_ := merge $defaults (dict "runAsUser" 10001 "runAsGroup" 10001 "fsGroup" 10001) }}{{ end }}
{{- include "balsa.overridden" (list $defaults .Values.podSecurityContext) }}
{{- end }}

{{/* The fields that all pods share. */}}
{{- define "balsa.podDefaults" -}}
automountServiceAccountToken: {{ (.Values.serviceAccount).automountToken | default false }}
{{- /* Otherwise Kubernetes injects service variables that look like BALSA_* settings. */}}
enableServiceLinks: false
securityContext: {{- include "balsa.podSecurityContext" . | nindent 2 }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ . }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- define "balsa.serviceAccount" -}}
{{ (.Values.serviceAccount).name | default ((.Values.serviceAccount).create | default false | ternary (include "balsa.name" .) "") }}
{{- end }}

{{/* The value `affinity`, with the rule that keeps nodes on different machines. */}}
{{- define "balsa.nodeAffinity" -}}
{{- $affinity := .Values.affinity | default dict | deepCopy }}
{{- if ne (toString .Values.podAntiAffinity) "preferred" }}
{{- $required := "requiredDuringSchedulingIgnoredDuringExecution" }}
{{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (include "balsa.nodeSelector" . | fromYaml)) }}
{{- $rules := $affinity.podAntiAffinity | default dict }}
{{- $_ := set $affinity "podAntiAffinity" (set $rules $required (append (get $rules $required | default list) $term)) }}
{{- end }}
{{- toYaml $affinity }}
{{- end }}

{{/* The metadata and the common fields of a pod that Helm runs as a hook. Arguments: root, name, events. */}}
{{- define "balsa.hookPod" -}}
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "balsa.name" .root }}-{{ .name }}
  labels:
    {{- include "balsa.labels" .root | nindent 4 }}
    {{- with (.root.Values.hooks).podLabels }}{{ toYaml . | nindent 4 }}{{ end }}
  annotations:
    helm.sh/hook: {{ .events }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    {{- with (.root.Values.hooks).podAnnotations }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  restartPolicy: Never
  {{- include "balsa.podDefaults" .root | nindent 2 }}
  {{- /* The chart's own account may not exist before an upgrade or a rollback. */}}
  {{- if not (and (hasPrefix "pre-" .events) (.root.Values.serviceAccount).create) }}
  {{- with include "balsa.serviceAccount" .root }}
  serviceAccountName: {{ . }}
  {{- end }}
  {{- end }}
  {{- with (.root.Values.affinity).nodeAffinity }}
  affinity:
    nodeAffinity: {{- toYaml . | nindent 6 }}
  {{- end }}
{{- end }}

{{/* A ResourceQuota rejects a pod without requests and limits. */}}
{{- define "balsa.hookResources" -}}
{{ (.Values.hooks).resources | default (dict "requests" (dict "cpu" "100m" "memory" "256Mi") "limits" (dict "cpu" "1" "memory" "256Mi")) | toYaml }}
{{- end }}

{{/*
A hook that runs a script of files/scripts. Arguments: those of balsa.hookPod, script and variables;
optionally args, resources, env, envFrom, volumes and volumeMounts.
*/}}
{{- define "balsa.scriptPod" -}}
{{- $root := .root }}
{{- $name := include "balsa.name" $root }}
{{- $variables := dict "NAME" $name "DOMAIN" (include "balsa.domain" $root) "REPLICAS" (int $root.Values.replicas)
    "WAIT_SECONDS" (($root.Values.upgrade).waitSeconds | default 240 | int)
    "TLS_OPTIONS" (include "balsa.toolTls" $root | trim) }}
{{- /* Argo CD runs the hooks of an upgrade before it creates the secrets. */}}
{{- $optional := hasPrefix "pre-" .events }}
{{- include "balsa.hookPod" . }}
  containers:
    - name: {{ .script }}
      image: {{ include "balsa.image" $root }}
      imagePullPolicy: {{ $root.Values.image.pullPolicy }}
      command: [sh, -c]
      args:
        - |
          {{- $root.Files.Get "files/scripts/cluster.sh" | nindent 10 }}
          {{- $root.Files.Get "files/scripts/older-image.sh" | nindent 10 }}
          {{- $root.Files.Get (printf "files/scripts/%s.sh" .script) | trim | nindent 10 }}
        - {{ .script }}
        {{- with .args }}{{ toYaml . | nindent 8 }}{{ end }}
      env:
        {{- range $variable, $value := merge $variables .variables }}
        - {name: {{ $variable }}, value: {{ $value | quote }}}
        {{- end }}
        {{- with .env }}{{ toYaml . | nindent 8 }}{{ end }}
      {{- with .envFrom }}
      envFrom: {{- toYaml . | nindent 8 }}
      {{- end }}
      resources: {{- .resources | default (include "balsa.hookResources" $root | fromYaml) | toYaml | nindent 8 }}
      securityContext: {{- include "balsa.securityContext" $root | nindent 8 }}
      terminationMessagePolicy: FallbackToLogsOnError
      volumeMounts:
        - {name: tmp, mountPath: /tmp}
        - {name: auth, mountPath: /etc/balsa/auth, readOnly: true}
        {{- if $root.Values.tls.enabled }}
        - {name: tls, mountPath: /etc/balsa/tls, readOnly: true}
        {{- end }}
        {{- with .volumeMounts }}{{ toYaml . | nindent 8 }}{{ end }}
  volumes:
    - {name: tmp, emptyDir: {}}
    - {name: auth, secret: {secretName: {{ include "balsa.secret" $root }}, defaultMode: 0440, optional: {{ $optional }}}}
    {{- if $root.Values.tls.enabled }}
    - {name: tls, secret: {secretName: {{ include "balsa.tlsSecret" $root }}, defaultMode: 0440, optional: {{ $optional }}}}
    {{- end }}
    {{- with .volumes }}{{ toYaml . | nindent 4 }}{{ end }}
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
  # The disks of all replicas fill together, and the Service must keep its endpoints for reads.
  httpGet: {path: "/readyz?exclude=disk", port: http, scheme: {{ $scheme }}}
  periodSeconds: 3
  timeoutSeconds: 3
  failureThreshold: 2
{{- end }}
