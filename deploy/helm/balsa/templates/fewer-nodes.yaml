{{- /* Removes the last nodes from the cluster before a scale-down deletes their pods. Otherwise they would still count towards the quorum. */}}
{{- $name := include "balsa.name" . }}
{{- $running := dig "spec" "replicas" 0 (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) | int }}
{{- if gt $running (int .Values.replicas) }}
{{- $domain := printf "%s-nodes.%s.svc" $name .Release.Namespace }}
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}-fewer-nodes
  labels: {{- include "balsa.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  enableServiceLinks: false
  securityContext: {{- include "balsa.podSecurityContext" . | nindent 4 }}
  {{- with .Values.image.pullSecrets }}
  imagePullSecrets: {{- toYaml . | nindent 4 }}
  {{- end }}
  containers:
    - name: remove
      image: {{ include "balsa.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      env:
        - {name: BALSA_JAVA_OPTS, value: -Xmx48m}
      securityContext: {{- include "balsa.securityContext" . | nindent 8 }}
      command: [sh, -c]
      args:
        - |
          IFS= read -r REDISCLI_AUTH </etc/balsa/auth/password
          export REDISCLI_AUTH
          for number in{{ range untilStep (sub $running 1 | int) (sub .Values.replicas 1 | int) -1 }} {{ . }}{{ end }}; do
            said=$(balsa cluster remove "{{ $name }}-$number.{{ $domain }}" --wait 600 --addr {{ $name }}-0.{{ $domain }}:6479{{ include "balsa.toolTls" . }} 2>&1)
            status=$?
            echo "$said"
            # An earlier upgrade attempt may have removed the node.
            case $status:$said in 0:* | *"no node is called"*) ;; *) exit 1 ;; esac
          done
      volumeMounts:
        - {name: tmp, mountPath: /tmp}
        - {name: auth, mountPath: /etc/balsa/auth, readOnly: true}
        {{- if .Values.tls.enabled }}
        - {name: tls, mountPath: /etc/balsa/tls, readOnly: true}
        {{- end }}
  volumes:
    - {name: tmp, emptyDir: {}}
    - {name: auth, secret: {secretName: {{ include "balsa.secret" . }}, defaultMode: 0440}}
    {{- if .Values.tls.enabled }}
    - {name: tls, secret: {secretName: {{ include "balsa.tlsSecret" . }}, defaultMode: 0440}}
    {{- end }}
{{- end }}
