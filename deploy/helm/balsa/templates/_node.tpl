{{/* The pod template of the nodes. Any change restarts them, so it does not depend on replicas, groups or storage. */}}
{{- define "balsa.nodePod" -}}
{{- $name := include "balsa.name" . -}}
metadata:
  labels:
    {{- include "balsa.nodeSelector" . | nindent 4 }}
    {{- with merge dict (.Values.podLabels | default dict) (.Values.commonLabels | default dict) }}{{ toYaml . | nindent 4 }}{{ end }}
  annotations:
    balsa.dev/config: {{ include "balsa.nodeConf" . | sha256sum }}
    {{- with .Values.podAnnotations }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  {{- include "balsa.podDefaults" . | nindent 2 }}
  {{- with include "balsa.serviceAccount" . }}
  serviceAccountName: {{ . }}
  {{- end }}
  terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
  affinity: {{- include "balsa.nodeAffinity" . | nindent 4 }}
  topologySpreadConstraints:
    # Spreads the nodes evenly if they may share machines.
    - topologyKey: kubernetes.io/hostname
      maxSkew: 1
      whenUnsatisfiable: DoNotSchedule
      nodeTaintsPolicy: Honor
      labelSelector:
        matchLabels: {{- include "balsa.nodeSelector" . | nindent 10 }}
    {{- with .Values.topologySpread.zones }}
    - topologyKey: topology.kubernetes.io/zone
      maxSkew: 1
      {{- if eq (toString .) "required" }}
      whenUnsatisfiable: DoNotSchedule
      # With fewer zones, one of them would hold a quorum.
      minDomains: 3
      {{- else }}
      whenUnsatisfiable: ScheduleAnyway
      {{- end }}
      labelSelector:
        matchLabels: {{- include "balsa.nodeSelector" $ | nindent 10 }}
    {{- end }}
  {{- with .Values.initContainers }}
  initContainers: {{- toYaml . | nindent 4 }}
  {{- end }}
  containers:
    - name: balsa
      image: {{ include "balsa.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      args: [node, /etc/balsa/conf/balsa.conf]
      env:
        - {name: BALSA_REQUIREPASS_FILE, value: /etc/balsa/auth/password}
        - {name: BALSA_CLUSTER_SECRET_FILE, value: {{ include "balsa.clusterSecretFile" . }}}
        {{- with .Values.auth.alternateSecretKey }}
        - {name: BALSA_CLUSTER_ALTERNATE_SECRET_FILE, value: /etc/balsa/auth/{{ . }}}
        {{- end }}
        {{- $hasZone := or (.Values.config).zone (get (.Values.config | default dict) "availability-zone") }}
        {{- range .Values.extraEnv }}{{ $hasZone = or $hasZone (regexMatch "^BALSA_(AVAILABILITY_)?ZONE(_FILE)?$" .name) }}{{ end }}
        {{- if not $hasZone }}
        # Kubernetes 1.35 and later copy this label from the machine to the pod. Without it, the variable is empty.
        - name: BALSA_ZONE
          valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
        {{- end }}
        {{- $metrics := include "balsa.metricsSecret" . }}
        {{- if and $metrics (not (include "balsa.hasOwnUsers" .)) }}
        - {name: METRICS_USER, valueFrom: {secretKeyRef: {name: {{ $metrics }}, key: username}}}
        - {name: METRICS_PASSWORD, valueFrom: {secretKeyRef: {name: {{ $metrics }}, key: password}}}
        - {name: BALSA_USER, value: "$(METRICS_USER) on >$(METRICS_PASSWORD) +info"}
        {{- end }}
        {{- with .Values.extraEnv }}{{ toYaml . | nindent 8 }}{{ end }}
      {{- if or .Values.backup.credentials .Values.extraEnvFrom }}
      envFrom:
        {{- with .Values.extraEnvFrom }}{{ toYaml . | nindent 8 }}{{ end }}
        {{- with .Values.backup.credentials }}
        - secretRef: {name: {{ . }}}
        {{- end }}
      {{- end }}
      ports:
        - {name: redis, containerPort: 6379}
        - {name: cluster, containerPort: 6479}
        - {name: raft, containerPort: 16379}
        - {name: http, containerPort: 9121}
        {{- with include "balsa.sentinelPort" . }}
        - {name: sentinel, containerPort: {{ . }}}
        {{- end }}
      {{- include "balsa.probes" . | nindent 6 }}
      lifecycle:
        preStop:
          exec:
            {{- /* SIGTERM follows, and the rest of the grace period is for the leadership transfer and the shutdown. */}}
            {{- $grace := int .Values.terminationGracePeriodSeconds }}
            command:
              - sh
              - -c
              - |
                {{- .Files.Get "files/scripts/pre-stop.sh" | trim | nindent 16 }}
              - pre-stop
              - --wait={{ max (sub $grace 45) (div $grace 2) }}
              {{- range include "balsa.toolTls" . | splitList " " | compact }}
              - {{ . }}
              {{- end }}
      resources: {{- include "balsa.nodeResources" . | nindent 8 }}
      securityContext: {{- include "balsa.securityContext" . | nindent 8 }}
      volumeMounts:
        - {name: data, mountPath: /data}
        {{- if include "balsa.tierVolumeKind" . }}
        - {name: tier, mountPath: /tier}
        {{- end }}
        - {name: tmp, mountPath: /tmp}
        - {name: conf, mountPath: /etc/balsa/conf, readOnly: true}
        - {name: auth, mountPath: /etc/balsa/auth, readOnly: true}
        {{- if .Values.backup.keySecret }}
        - {name: backup, mountPath: /etc/balsa/backup, readOnly: true}
        {{- end }}
        {{- if .Values.users.existingSecret }}
        - {name: users, mountPath: /etc/balsa/users, readOnly: true}
        {{- end }}
        {{- if .Values.tls.enabled }}
        - {name: tls, mountPath: /etc/balsa/tls, readOnly: true}
        {{- end }}
        {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 8 }}{{ end }}
    {{- with .Values.sidecars }}{{ toYaml . | nindent 4 }}{{ end }}
  volumes:
    - {name: tmp, emptyDir: {}}
    {{- if include "balsa.tierVolumeKind" . }}
    - {{ include "balsa.tierVolume" . | indent 6 | trim }}
    {{- end }}
    - {name: conf, configMap: {name: {{ $name }}}}
    - {name: auth, secret: {secretName: {{ include "balsa.secret" . }}, defaultMode: 0440}}
    {{- if .Values.backup.keySecret }}
    - {name: backup, secret: {secretName: {{ .Values.backup.keySecret }}, defaultMode: 0440}}
    {{- end }}
    {{- if .Values.users.existingSecret }}
    - {name: users, secret: {secretName: {{ .Values.users.existingSecret }}, defaultMode: 0440}}
    {{- end }}
    {{- if .Values.tls.enabled }}
    - {name: tls, secret: {secretName: {{ include "balsa.tlsSecret" . }}, defaultMode: 0440}}
    {{- end }}
    {{- with .Values.extraVolumes }}{{ toYaml . | nindent 4 }}{{ end }}
{{- end }}
