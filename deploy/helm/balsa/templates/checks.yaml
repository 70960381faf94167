{{- /* Refuses values that would harm the cluster. Renders nothing. */}}
{{- $name := include "balsa.name" . }}
{{- $installed := include "balsa.installed" . | fromJson }}

{{- $tls := dig "metadata" "annotations" "balsa.dev/tls" "" $installed }}
{{- if and $tls (ne $tls (toString .Values.tls.enabled)) (gt (int $installed.spec.replicas) 0) }}
{{- fail (printf "tls.enabled cannot be changed by a rolling update, because TLS and plaintext nodes cannot communicate: stop all nodes with `kubectl scale statefulset %s -n %s --replicas=0`, then upgrade" $name .Release.Namespace) }}
{{- end }}

{{- /* The cluster refuses to remove one of two nodes, so the hook would stop halfway. */}}
{{- if and (eq (int .Values.replicas) 1) (gt (dig "spec" "replicas" 0 $installed | int) 1) (not (.Values.upgrade).force) }}
{{- fail "a running cluster cannot shrink to one node: keep three, or restore a backup into a new release. If the cluster has already lost the other nodes, set upgrade.force=true" }}
{{- end }}

{{- $claims := include "balsa.claims" . | fromJson | keys | sortAlpha }}
{{- if and $claims (not $installed) (not (regexMatch (printf " data-%s-[0-9] " $name) (printf " %s " (join " " $claims)))) }}
{{- fail (printf "fullnameOverride cannot be changed, because the nodes would start with empty volumes: the data of this release is in %s" (join ", " $claims)) }}
{{- end }}

{{- /* A pod that is restarted with the rule, and has no machine of its own, would stay Pending. */}}
{{- if and $installed (ne (toString .Values.podAntiAffinity) "preferred") }}
{{- $podOn := dict }}
{{- range $i := until (int .Values.replicas) }}
{{- $pod := printf "%s-%d" $name $i }}
{{- with lookup "v1" "Pod" $.Release.Namespace $pod | dig "spec" "nodeName" "" }}
{{- if hasKey $podOn . }}
{{- fail (printf "%s and %s both run on the machine %s, whose failure would stop both. Add a machine and delete one of the pods so that it moves there, or set podAntiAffinity=preferred" (get $podOn .) $pod .) }}
{{- end }}
{{- $_ := set $podOn . $pod }}
{{- end }}
{{- end }}
{{- end }}

{{- range $label, $_ := .Values.commonLabels }}
{{- if has $label (list "app.kubernetes.io/name" "app.kubernetes.io/instance" "app.kubernetes.io/component" "app.kubernetes.io/version" "app.kubernetes.io/managed-by" "helm.sh/chart") }}
{{- fail (printf "the label %s is set by the chart: remove it from commonLabels" $label) }}
{{- end }}
{{- end }}

{{- with (.Values.restore).from }}
{{- if eq (trimSuffix "/" .) (trimSuffix "/" $.Values.backup.to) }}
{{- fail "restore.from equals backup.to, but a destination belongs to one cluster: give the new cluster another backup.to" }}
{{- end }}
{{- end }}

{{- with .Values.serviceAccount }}
{{- if and .annotations (not .create) }}
{{- fail "serviceAccount.annotations needs serviceAccount.create=true: the chart does not change an existing account" }}
{{- end }}
{{- end }}

{{- if and (.Values.tier).className (ne (toString .Values.tier.volume) "ephemeral") }}
{{- fail "tier.className needs tier.volume=ephemeral: the other volumes have no class of their own" }}
{{- end }}

{{- /* Snapshots contain the values of the tier, and the next one is written beside the current one. */}}
{{- with (.Values.tier).size }}
{{- $isShared := not (include "balsa.tierVolumeKind" $) }}
{{- $least := include "balsa.bytes" . | mul (ternary 4 2 $isShared) }}
{{- if lt (include "balsa.bytes" $.Values.storage.size | int64) $least }}
{{- fail (printf "storage.size is too small for tier.size=%s: two snapshots%s alone take up to %s. See \"Disk tier\" in the chart's README" . (ternary " and the tier's files" "" $isShared) (include "balsa.gibibytes" $least)) }}
{{- end }}
{{- end }}
