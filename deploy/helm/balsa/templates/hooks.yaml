{{- $installed := include "balsa.installed" . | fromJson }}
{{- $small := list (dict "name" "BALSA_JAVA_OPTS" "value" "-Xmx48m") }}
{{- $initialGroups := include "balsa.initialGroups" . }}

{{- /*
With podManagementPolicy Parallel, a rolling update deletes the last pod whatever the state of the others, and ignores the
PodDisruptionBudget. The hook therefore holds the upgrade back, unless it restarts no pod or no node is ready anyway.
*/}}
{{- $restarts := ne (dig "metadata" "annotations" "balsa.dev/pod" "" $installed) (include "balsa.nodePod" . | sha256sum) }}
{{- $serves := gt (dig "status" "readyReplicas" 0 $installed | int) 0 }}
{{- $checks := and (not (.Values.upgrade).force) (or (not $installed) (and $restarts $serves)) }}
{{- $shrinks := gt (dig "spec" "replicas" 0 $installed | int) (int .Values.replicas) }}
{{- if or $checks $shrinks (not $installed) }}
{{- $variables := dict "INITIAL_GROUPS" $initialGroups "CHECK_RESTART" (ternary "yes" "" $checks) "CLUSTER_EXISTS" (empty $installed | ternary "" "yes") }}
---
{{ include "balsa.scriptPod" (dict "root" . "name" "pre-upgrade" "events" "pre-upgrade" "script" "prepare" "variables" $variables "env" $small) }}
{{- end }}

{{- /* Helm stores this hook, and runs it when it returns to this revision. A rollback is often a repair, so it does not wait. */}}
{{- if include "balsa.connected" . }}
{{- $variables := dict "INITIAL_GROUPS" $initialGroups "CHECK_RESTART" "" "CLUSTER_EXISTS" "" }}
---
{{ include "balsa.scriptPod" (dict "root" . "name" "pre-rollback" "events" "pre-rollback" "script" "prepare" "variables" $variables "env" $small) }}
{{- end }}

{{- if include "balsa.managesGroups" . }}
{{- $variables := dict "WANTED_GROUPS" (int .Values.groups) }}
---
{{ include "balsa.scriptPod" (dict "root" . "name" "groups" "events" "post-install,post-upgrade" "script" "groups" "variables" $variables "env" $small) }}
{{- end }}

{{- if (.Values.restore).from }}
{{- $args := prepend (.Values.restore.options | default list) .Values.restore.from }}
{{- $envFrom := .Values.extraEnvFrom | default list }}
{{- $volumes := .Values.extraVolumes | default list }}
{{- $mounts := .Values.extraVolumeMounts | default list }}
{{- with .Values.restore.credentials | default .Values.backup.credentials }}
{{- $envFrom = append $envFrom (dict "secretRef" (dict "name" .)) }}
{{- end }}
{{- with .Values.restore.keySecret }}
{{- $args = append $args (print "--key-file=" (include "balsa.backupKeys" $.Values.restore)) }}
{{- $volumes = append $volumes (dict "name" "backup" "secret" (dict "secretName" . "defaultMode" 0440)) }}
{{- $mounts = append $mounts (dict "name" "backup" "mountPath" "/etc/balsa/backup" "readOnly" true) }}
{{- end }}
---
{{ include "balsa.scriptPod" (dict "root" . "name" "restore" "events" "post-install" "script" "restore" "variables" dict
    "args" $args "resources" .Values.resources "env" .Values.extraEnv "envFrom" $envFrom "volumes" $volumes "volumeMounts" $mounts) }}
{{- end }}
