{{/* The disk tier. `helm upgrade --reuse-values` may leave .Values.tier undefined. */}}

{{/* The bytes of a size such as 1.5Gi. */}}
{{- define "balsa.bytes" -}}
{{- $units := dict "M" 1000000 "G" 1000000000 "T" 1000000000000 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 }}
{{- mulf (regexFind "^[0-9.]+" .) (get $units (regexFind "[A-Za-z]+$" .)) | int64 }}
{{- end }}

{{/* A number of bytes as a size, rounded up to whole Gi. */}}
{{- define "balsa.gibibytes" -}}
{{ div (add . 1073741823) 1073741824 }}Gi
{{- end }}

{{/* The kind of the tier's own volume, or nothing if it has none. */}}
{{- define "balsa.tierVolumeKind" -}}
{{- if and (.Values.tier).size (ne (.Values.tier.volume | default "data") "data") }}{{ .Values.tier.volume }}{{ end }}
{{- end }}

{{/* Under continual overwrites, RocksDB's files take a little more than twice the size of the values. */}}
{{- define "balsa.tierVolumeSize" -}}
{{ include "balsa.gibibytes" (div (include "balsa.bytes" .Values.tier.size | mul 9) 4) }}
{{- end }}

{{/* An emptyDir has no sizeLimit, because the tiers of all nodes fill together and Kubernetes would evict them together. */}}
{{- define "balsa.tierVolume" -}}
name: tier
{{- if eq .Values.tier.volume "emptyDir" }}
emptyDir: {}
{{- else }}
{{- $claim := dict "size" (include "balsa.tierVolumeSize" .) "className" .Values.tier.className }}
ephemeral:
  volumeClaimTemplate:
    {{- with .Values.commonLabels }}
    metadata:
      labels: {{- toYaml . | nindent 8 }}
    {{- end }}
    spec: {{- include "balsa.claimSpec" $claim | nindent 6 }}
{{- end }}
{{- end }}

{{/* The value `resources`. Unless it covers ephemeral storage, a request for the tier's emptyDir is added. */}}
{{- define "balsa.nodeResources" -}}
{{- $resources := .Values.resources }}
{{- if eq (include "balsa.tierVolumeKind" .) "emptyDir" }}
{{- $resources = $resources | default dict | deepCopy }}
{{- if not (hasKey ($resources.limits | default dict) "ephemeral-storage") }}
{{- $request := dict "ephemeral-storage" (include "balsa.tierVolumeSize" .) }}
{{- $_ := set $resources "requests" (merge ($resources.requests | default dict) $request) }}
{{- end }}
{{- end }}
{{- toYaml $resources }}
{{- end }}
