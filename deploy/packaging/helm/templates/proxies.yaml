{{- if .Values.proxy.replicas -}}
{{- $part := list . .Values.proxy "coordination-proxy" -}}
{{- $settings := dict "COORDINATION_PROXY_LISTEN" "http://*:8080" -}}
{{- if .Values.proxy.tlsSecret -}}
{{- $settings = dict "COORDINATION_PROXY_LISTEN" "http://*:8080,https://*:8443"
  "COORDINATION_PROXY_TLS_CERT" "/tls/tls.crt" "COORDINATION_PROXY_TLS_KEY" "/tls/tls.key" -}}
{{- end -}}
{{- $settings = mergeOverwrite $settings .Values.proxy.settings -}}
apiVersion: v1
kind: Service
metadata:
  name: coordination-proxy
  {{- with .Values.proxy.serviceAnnotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  {{- if not .Values.kustomize }}
  type: {{ .Values.proxy.serviceType }}
  {{- end }}
  {{- with .Values.proxy.externalTrafficPolicy }}
  {{- if eq $.Values.proxy.serviceType "ClusterIP" }}
  {{- fail "proxy.externalTrafficPolicy needs the proxy.serviceType NodePort or LoadBalancer." }}
  {{- end }}
  externalTrafficPolicy: {{ . }}
  {{- end }}
  selector: { app.kubernetes.io/name: coordination-proxy }
  ports:
    - { name: http, port: 80, targetPort: http }
    - { name: https, port: 443, targetPort: https }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: coordination-proxy
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: coordination-proxy }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: coordination-proxy
spec:
  replicas: {{ .Values.proxy.replicas }}
  # A proxy stops only after its replacement is ready.
  strategy:
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  minReadySeconds: 5
  selector:
    matchLabels: { app.kubernetes.io/name: coordination-proxy }
  template:
    metadata:
      labels: { app.kubernetes.io/name: coordination-proxy }
      {{- with .Values.proxy.podAnnotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      {{- include "coordination.proxyPod" $part | nindent 6 }}
        - name: tls
          {{- if .Values.proxy.tlsSecret }}
          secret: { secretName: {{ quote .Values.proxy.tlsSecret }}, defaultMode: 0440 }
          {{- else }}
          secret: { secretName: coordination-proxy-tls, defaultMode: 0440, optional: true }
          {{- end }}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: coordination-proxy }
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: coordination-proxy }
      containers:
        - {{ include "coordination.proxy" $part | indent 10 | trim }}
            {{- with include "coordination.settings" (list . (dict "settings" $settings)) }}{{ trim . | nindent 12 }}{{ end }}
          ports:
            - { name: http, containerPort: 8080 }
            - { name: admin, containerPort: 8081 }
            - { name: https, containerPort: 8443 }
          volumeMounts:
            {{- range .Values.proxy.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
            {{- include "coordination.proxyMounts" . | nindent 12 }}
            - { name: tls, mountPath: /tls, readOnly: true }
{{- end }}
