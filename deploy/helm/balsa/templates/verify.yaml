{{- if (.Values.backup.verify).schedule }}
{{- $backup := .Values.backup }}
{{- $_ := required "backup.verify.schedule needs backup.to" $backup.to }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "balsa.name" . | trunc 45 | trimSuffix "-" }}-verify
  labels: {{- include "balsa.labels" . | nindent 4 }}
spec:
  schedule: {{ $backup.verify.schedule | quote }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 1
      template:
        metadata:
          labels:
            {{- include "balsa.labels" . | nindent 12 }}
            {{- with (.Values.hooks).podLabels }}{{ toYaml . | nindent 12 }}{{ end }}
          {{- with (.Values.hooks).podAnnotations }}
          annotations: {{- toYaml . | nindent 12 }}
          {{- end }}
        spec:
          restartPolicy: Never
          {{- include "balsa.podDefaults" . | nindent 10 }}
          {{- with include "balsa.serviceAccount" . }}
          serviceAccountName: {{ . }}
          {{- end }}
          containers:
            - name: verify
              image: {{ include "balsa.image" . }}
              imagePullPolicy: {{ .Values.image.pullPolicy }}
              command: [balsa, backup, verify]
              args:
                - {{ $backup.to | quote }}
                - --max-age={{ $backup.verify.maxAge | default "1d" }}
                {{- if $backup.keySecret }}
                - --key-file={{ include "balsa.backupKeys" $backup }}
                {{- end }}
              {{- with .Values.extraEnv }}
              env: {{- toYaml . | nindent 16 }}
              {{- end }}
              {{- if or $backup.credentials .Values.extraEnvFrom }}
              envFrom:
                {{- with .Values.extraEnvFrom }}{{ toYaml . | nindent 16 }}{{ end }}
                {{- with $backup.credentials }}
                - secretRef: {name: {{ . }}}
                {{- end }}
              {{- end }}
              resources: {{- toYaml .Values.resources | nindent 16 }}
              securityContext: {{- include "balsa.securityContext" . | nindent 16 }}
              terminationMessagePolicy: FallbackToLogsOnError
              volumeMounts:
                - {name: tmp, mountPath: /tmp}
                {{- if $backup.keySecret }}
                - {name: backup, mountPath: /etc/balsa/backup, readOnly: true}
                {{- end }}
                {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 16 }}{{ end }}
          volumes:
            - {name: tmp, emptyDir: {}}
            {{- with $backup.keySecret }}
            - {name: backup, secret: {secretName: {{ . }}, defaultMode: 0440}}
            {{- end }}
            {{- with .Values.extraVolumes }}{{ toYaml . | nindent 12 }}{{ end }}
{{- end }}
