{{- if and .Values.tls.enabled (not .Values.tls.existingSecret) }}
{{- $name := include "balsa.name" . }}
{{- $secret := include "balsa.tlsSecret" . }}
{{- $nodes := printf "%s-nodes" $name }}
{{- $hosts := list "localhost" (printf "*.%s.%s.svc" $nodes .Release.Namespace) }}
{{- range $service := list $name $nodes }}
{{- $hosts = concat $hosts (list $service (printf "%s.%s" $service $.Release.Namespace) (printf "%s.%s.svc" $service $.Release.Namespace)) }}
{{- end }}
{{- if .Values.tls.certManager.enabled }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}
  labels: {{- include "balsa.labels" . | nindent 4 }}
spec:
  secretName: {{ $secret }}
  issuerRef: {{- toYaml .Values.tls.certManager.issuerRef | nindent 4 }}
  commonName: {{ $name }}
  dnsNames: {{- toYaml $hosts | nindent 4 }}
  # A node also presents it as a client certificate to other nodes.
  usages: [server auth, client auth]
  privateKey:
    rotationPolicy: Always
{{- else }}
{{- $kept := (lookup "v1" "Secret" .Release.Namespace $secret).data }}
{{- if not $kept }}
{{- $ca := genCA (printf "%s authority" $name) 3650 }}
{{- $node := genSignedCert $name (list "127.0.0.1") $hosts 3650 $ca }}
{{- $kept = dict "ca.crt" ($ca.Cert | b64enc) "tls.crt" ($node.Cert | b64enc) "tls.key" ($node.Key | b64enc) }}
{{- end }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $secret }}
  labels: {{- include "balsa.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
type: kubernetes.io/tls
data: {{- toYaml $kept | nindent 2 }}
{{- end }}
{{- end }}
