{{/* What the chart reads from the Kubernetes API. All of it is empty under `helm template`, as with Argo CD. */}}

{{/* Stores the results of the common lookups in the root context, so that all templates see the same state. */}}
{{- define "balsa.load" -}}
{{- if not (hasKey . "BalsaClaims") }}
{{- $_ := set . "BalsaClaims" (lookup "v1" "PersistentVolumeClaim" .Release.Namespace "") }}
{{- $_ := set . "BalsaNodes" (lookup "apps/v1" "StatefulSet" .Release.Namespace (include "balsa.name" .)) }}
{{- end }}
{{- end }}

{{/* Non-empty if lookups work: a list is then an object, even without items. */}}
{{- define "balsa.connected" -}}
{{ include "balsa.load" . }}{{ if .BalsaClaims }}yes{{ end }}
{{- end }}

{{/* The installed StatefulSet, as JSON. */}}
{{- define "balsa.installed" -}}
{{ include "balsa.load" . }}{{ toJson .BalsaNodes }}
{{- end }}

{{/* The existing claims of this release by name, as JSON. They outlive the StatefulSet. */}}
{{- define "balsa.claims" -}}
{{- $claims := dict }}
{{- include "balsa.load" . }}
{{- range .BalsaClaims.items }}
{{- $labels := .metadata.labels | default dict }}
{{- if and (hasPrefix "data-" .metadata.name) (eq (get $labels "app.kubernetes.io/name") $.Chart.Name) (eq (get $labels "app.kubernetes.io/instance") $.Release.Name) }}
{{- $_ := set $claims .metadata.name . }}
{{- end }}
{{- end }}
{{- toJson $claims }}
{{- end }}

{{/* The number of groups with which the cluster was created. The directive `groups` must keep that value. */}}
{{- define "balsa.initialGroups" -}}
{{- $known := "" }}
{{- range append (include "balsa.claims" . | fromJson | values) (include "balsa.installed" . | fromJson) }}
{{- $known = dig "metadata" "annotations" "balsa.dev/founded" "" . | regexFind "[0-9]+" | default $known }}
{{- end }}
{{- if and $known .Values.initialGroups (ne (int $known) (int .Values.initialGroups)) }}
{{- fail (printf "this cluster was created with groups=%s: set initialGroups to that number, or remove it" $known) }}
{{- end }}
{{- $known | default .Values.initialGroups | default .Values.groups | int }}
{{- end }}

{{/* Non-empty once the value `groups` has been changed. Until then, the chart leaves the number to `balsa cluster groups`. */}}
{{- define "balsa.managesGroups" -}}
{{- $before := include "balsa.installed" . | fromJson | dig "metadata" "annotations" "balsa.dev/manages-groups" "" }}
{{- if or $before .Values.initialGroups (ne (int .Values.groups) (include "balsa.initialGroups" . | int)) }}yes{{ end }}
{{- end }}

{{/* Non-empty if the nodes get their users from a file or variable, in which case the chart cannot add one. */}}
{{- define "balsa.hasOwnUsers" -}}
{{- if .Values.users.existingSecret }}yes{{ end }}
{{- range .Values.extraEnv }}{{ if has .name (list "BALSA_USER" "BALSA_USER_FILE" "BALSA_ACLFILE") }}yes{{ end }}{{ end }}
{{- end }}

{{/*
The secret of the user that reads metrics, or nothing if there is no such user. It is generated only for a new cluster,
so that an upgrade adds no user.
*/}}
{{- define "balsa.metricsSecret" -}}
{{- $generated := printf "%s-metrics" (include "balsa.name" .) }}
{{- if .Values.metrics.existingSecret }}{{ .Values.metrics.existingSecret }}
{{- else if and (include "balsa.connected" .) (not (include "balsa.hasOwnUsers" .)) }}
{{- if or (lookup "v1" "Secret" .Release.Namespace $generated) (not (include "balsa.claims" . | fromJson)) }}{{ $generated }}{{ end }}
{{- end }}
{{- end }}

{{/*
The template from which Kubernetes re-creates a deleted claim, as JSON. It is immutable, so an installed StatefulSet keeps
its own. Without lookups, the default is the template with which every earlier version of the chart was installed.
*/}}
{{- define "balsa.claimTemplate" -}}
{{- $installed := include "balsa.installed" . | fromJson }}
{{- $metadata := dict "name" "data" }}
{{- $storage := .Values.storage.claimTemplate | default (dict "size" "10Gi") }}
{{- if $installed }}
{{- $template := first $installed.spec.volumeClaimTemplates }}
{{- $metadata = pick $template.metadata "name" "labels" "annotations" }}
{{- $storage = dict "size" $template.spec.resources.requests.storage "className" $template.spec.storageClassName }}
{{- else if include "balsa.connected" . }}
{{- $storage = .Values.storage }}
{{- /* Lets a later installation adopt a re-created claim. */}}
{{- $_ := set $metadata "labels" (dict "app.kubernetes.io/managed-by" .Release.Service) }}
{{- $_ := set $metadata "annotations" (dict "meta.helm.sh/release-name" .Release.Name "meta.helm.sh/release-namespace" .Release.Namespace) }}
{{- end }}
{{- dict "apiVersion" "v1" "kind" "PersistentVolumeClaim" "metadata" $metadata "spec" (include "balsa.claimSpec" $storage | fromYaml) | toJson }}
{{- end }}
