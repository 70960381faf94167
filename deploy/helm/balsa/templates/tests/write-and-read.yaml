{{- $name := include "balsa.name" . }}
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}-test
  labels: {{- include "balsa.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  securityContext: {{- include "balsa.podSecurityContext" . | nindent 4 }}
  {{- with .Values.image.pullSecrets }}
  imagePullSecrets: {{- toYaml . | nindent 4 }}
  {{- end }}
  containers:
    - name: test
      image: {{ .Values.test.image }}
      env:
        - name: REDISCLI_AUTH
          valueFrom: {secretKeyRef: {name: {{ include "balsa.secret" . }}, key: password}}
      securityContext: {{- include "balsa.securityContext" . | nindent 8 }}
      command: [sh, -ec]
      args:
        - |
          cli="redis-cli -e -h {{ $name }} -p {{ .Values.service.port }}{{ if .Values.tls.enabled }} --tls --cacert /tls/ca.crt --cert /tls/tls.crt --key /tls/tls.key{{ end }}"
          key="balsa:test:$(date +%s)"
          # Right after installation, the nodes are not ready yet.
          for _ in $(seq 150); do
            $cli ping && break
            sleep 2
          done
          $cli set "$key" written ex 60
          test "$($cli get "$key")" = written
          $cli del "$key"
      {{- if .Values.tls.enabled }}
      volumeMounts:
        - {name: tls, mountPath: /tls, readOnly: true}
      {{- end }}
  {{- if .Values.tls.enabled }}
  volumes:
    - {name: tls, secret: {secretName: {{ include "balsa.tlsSecret" . }}, defaultMode: 0440}}
  {{- end }}
