{{- $name := include "balsa.name" . }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $founded := regexFind "[0-9]+ groups" (index (.metadata.annotations | default dict) "balsa.dev/founded" | default "") }}
{{- $wanted := printf "%d groups" (int $.Values.groups) }}
{{- if and $founded (ne $founded $wanted) }}
{{- fail (printf "this cluster was created with %s, and the chart cannot change that to %s: install another release and copy the data with `balsa import`" $founded $wanted) }}
{{- end }}
{{- $tls := index (.metadata.annotations | default dict) "balsa.dev/tls" }}
{{- if and $tls (ne $tls (toString $.Values.tls.enabled)) (gt (int .spec.replicas) 0) }}
{{- fail (printf "tls.enabled cannot be changed by a rolling update, because TLS and plaintext nodes cannot communicate: stop all nodes with `kubectl scale statefulset %s -n %s --replicas=0`, then upgrade" $name $.Release.Namespace) }}
{{- end }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "balsa.labels" . | nindent 4 }}
  annotations:
    balsa.dev/founded: {{ printf "%d groups" (int .Values.groups) }}
    balsa.dev/tls: {{ .Values.tls.enabled | quote }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-nodes
  # Pods start in parallel because a single node has no quorum. Updates still proceed one pod at a time.
  podManagementPolicy: Parallel
  minReadySeconds: 5
  selector:
    matchLabels:
      {{- include "balsa.selector" . | nindent 6 }}
      app.kubernetes.io/component: node
  template:
    metadata:
      labels:
        {{- include "balsa.selector" . | nindent 8 }}
        app.kubernetes.io/component: node
        {{- with .Values.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      annotations:
        balsa.dev/config: {{ include "balsa.nodeConf" . | sha256sum }}
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      automountServiceAccountToken: false
      # Otherwise Kubernetes injects service variables that look like BALSA_* settings.
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      securityContext: {{- include "balsa.podSecurityContext" . | nindent 8 }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      topologySpreadConstraints:
        # This constraint is also satisfied on a single machine.
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels:
              {{- include "balsa.selector" . | nindent 14 }}
              app.kubernetes.io/component: node
        {{- if .Values.topologySpread.zones }}
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "balsa.selector" . | nindent 14 }}
              app.kubernetes.io/component: node
        {{- end }}
      containers:
        - name: balsa
          image: {{ include "balsa.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [node, /etc/balsa/conf/balsa.conf]
          env:
            - {name: BALSA_REQUIREPASS_FILE, value: /etc/balsa/auth/password}
            - {name: BALSA_CLUSTER_SECRET_FILE, value: /etc/balsa/auth/cluster-secret}
            {{- with .Values.extraEnv }}{{ toYaml . | nindent 12 }}{{ end }}
          {{- with .Values.backup.credentials }}
          envFrom:
            - secretRef: {name: {{ . }}}
          {{- end }}
          ports:
            - {name: redis, containerPort: 6379}
            - {name: cluster, containerPort: 6479}
            - {name: raft, containerPort: 16379}
            - {name: http, containerPort: 9121}
          {{- include "balsa.probes" . | nindent 10 }}
          {{- if gt (int .Values.replicas) 1 }}
          lifecycle:
            preStop:
              exec:
                # Waits up to 30 seconds until the node is safe to stop. SIGTERM then triggers a leadership transfer. The CLI gets a small heap
                # because it shares the container's memory limit with the node.
                command:
                  - sh
                  - -c
                  - |
                    IFS= read -r REDISCLI_AUTH </etc/balsa/auth/password
                    export REDISCLI_AUTH BALSA_JAVA_OPTS=-Xmx48m CACHE_DIRECTORY=
                    balsa cluster may-stop "$HOSTNAME" --wait 30{{ include "balsa.toolTls" . }} || :
          {{- end }}
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext: {{- include "balsa.securityContext" . | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /data}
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
      volumes:
        - {name: tmp, emptyDir: {}}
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
  volumeClaimTemplates:
    # A placeholder: volumes.yaml creates the claims, with the size from storage.size.
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
