{{- if .Values.agent.enabled -}}
{{- $part := list . .Values.agent "coordination-agent" -}}
{{- $settings := dict "COORDINATION_PROXY_LISTEN" "http://*:8080" "COORDINATION_PROXY_DNS_LISTEN" "*:8600" -}}
{{- $settings = mergeOverwrite $settings .Values.agent.settings -}}
# Every pod reaches the agent of its own node at this address. The agents need no ports or privileges of the host.
apiVersion: v1
kind: Service
metadata:
  name: coordination-agent
spec:
  internalTrafficPolicy: Local
  selector: { app.kubernetes.io/name: coordination-agent }
  ports:
    - { name: http, port: 80, targetPort: http }
    - { name: dns, port: 53, targetPort: dns, protocol: UDP }
    - { name: dns-tcp, port: 53, targetPort: dns-tcp }
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: coordination-agent
spec:
  # An agent stops only after its replacement on the same node is ready.
  updateStrategy:
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  minReadySeconds: 5
  selector:
    matchLabels: { app.kubernetes.io/name: coordination-agent }
  template:
    metadata:
      labels: { app.kubernetes.io/name: coordination-agent }
      {{- with .Values.agent.podAnnotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      {{- include "coordination.proxyPod" $part | nindent 6 }}
      # Add tolerations for tainted nodes whose pods use the agent.
      containers:
        - {{ include "coordination.proxy" $part | indent 10 | trim }}
            {{- with include "coordination.settings" (list . (dict "settings" $settings)) }}{{ trim . | nindent 12 }}{{ end }}
          ports:
            - { name: http, containerPort: 8080 }
            - { name: admin, containerPort: 8081 }
            - { name: dns, containerPort: 8600, protocol: UDP }
            - { name: dns-tcp, containerPort: 8600 }
          volumeMounts:
            {{- range .Values.agent.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
            {{- include "coordination.proxyMounts" . | nindent 12 }}
{{- end }}
