{{- if gt (int .Values.proxy.replicas) 0 }}
{{- $name := include "balsa.name" . }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}-proxy
  labels: {{- include "balsa.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.proxy.replicas }}
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  selector:
    matchLabels:
      {{- include "balsa.selector" . | nindent 6 }}
      app.kubernetes.io/component: proxy
  template:
    metadata:
      labels:
        {{- include "balsa.selector" . | nindent 8 }}
        app.kubernetes.io/component: proxy
        {{- with merge dict (.Values.proxy.podLabels | default dict) (.Values.commonLabels | default dict) }}{{ toYaml . | nindent 8 }}{{ end }}
      annotations:
        balsa.dev/config: {{ include "balsa.proxyConf" . | sha256sum }}
        {{- with .Values.proxy.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      {{- include "balsa.podDefaults" . | nindent 6 }}
      {{- with include "balsa.serviceAccount" . }}
      serviceAccountName: {{ . }}
      {{- end }}
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      {{- with .Values.proxy.affinity }}
      affinity: {{- toYaml . | nindent 8 }}
      {{- end }}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "balsa.selector" . | nindent 14 }}
              app.kubernetes.io/component: proxy
      containers:
        - name: proxy
          image: {{ include "balsa.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [proxy, /etc/balsa/conf/proxy.conf]
          env:
            - {name: BALSA_REQUIREPASS_FILE, value: /etc/balsa/auth/password}
            - {name: BALSA_MASTERAUTH_FILE, value: {{ include "balsa.clusterSecretFile" . }}}
            {{- with .Values.proxy.extraEnv }}{{ toYaml . | nindent 12 }}{{ end }}
          ports:
            - {name: redis, containerPort: 6379}
            - {name: http, containerPort: 9121}
          {{- include "balsa.probes" . | nindent 10 }}
          {{- if semverCompare ">=1.30-0" .Capabilities.KubeVersion.Version }}
          lifecycle:
            # Waits until the service stops routing new connections to the pod.
            preStop:
              sleep: {seconds: 5}
          {{- end }}
          resources: {{- toYaml .Values.proxy.resources | nindent 12 }}
          securityContext: {{- include "balsa.securityContext" . | nindent 12 }}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: conf, mountPath: /etc/balsa/conf, readOnly: true}
            - {name: auth, mountPath: /etc/balsa/auth, readOnly: true}
            {{- if .Values.tls.enabled }}
            - {name: tls, mountPath: /etc/balsa/tls, readOnly: true}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: conf, configMap: {name: {{ $name }}}}
        - {name: auth, secret: {secretName: {{ include "balsa.secret" . }}, defaultMode: 0440}}
        {{- if .Values.tls.enabled }}
        - {name: tls, secret: {secretName: {{ include "balsa.tlsSecret" . }}, defaultMode: 0440}}
        {{- end }}
---
# Lets Prometheus scrape each proxy.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-proxies
  labels:
    {{- include "balsa.labels" . | nindent 4 }}
    app.kubernetes.io/component: proxies
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "balsa.selector" . | nindent 4 }}
    app.kubernetes.io/component: proxy
  ports:
    - {name: http, port: 9121, targetPort: http}
{{- end }}
