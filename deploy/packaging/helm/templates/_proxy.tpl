{{/* What the containers of proxies and agents share. The argument is a list of the root, the section's values, and the name. */}}
{{- define "coordination.proxy" -}}
{{- $root := index . 0 -}}
name: proxy
image: {{ include "coordination.image" (list $root "coordination-proxy") }}
{{ include "coordination.container" . }}
# This probe also makes the proxy keep its ports open for --stop-delay, until the service sends it no new connections.
readinessProbe:
  httpGet: { path: /readyz, port: admin }
  periodSeconds: 2
  timeoutSeconds: 5
envFrom:
  {{- if $root.Values.kustomize }}
  - configMapRef: { name: {{ index . 2 }} }
  {{- end }}
  # For secret settings, such as COORDINATION_PROXY_PASSWORD.
  - secretRef: { name: coordination-proxy-variables, optional: true }
env:
  - { name: COORDINATION_PROXY_ADMIN, value: "http://*:8081" }
  # Kubernetes 1.35 and later copy this label from the node. Without it, the value is empty, which means no zone.
  - name: COORDINATION_PROXY_ZONE
    valueFrom: { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } }
  - { name: COORDINATION_PROXY_STATE_FILE, value: /data/state }
  {{- if $root.Values.ownCertificates }}
  - { name: COORDINATION_PROXY_COORDINATOR_CA, value: /store/ca.crt }
  - { name: COORDINATION_PROXY_COORDINATOR_CERT, value: /store/tls.crt }
  - { name: COORDINATION_PROXY_COORDINATOR_KEY, value: /store/tls.key }
  {{- if not $root.Values.kustomize }}
  - { name: COORDINATION_PROXY_COORDINATORS, value: "https://coordinator.{{ $root.Release.Namespace }}.svc:2379" }
  {{- end }}
  {{- else }}
  {{- include "coordination.ca" . | nindent 2 }}
  - { name: COORDINATION_PROXY_COORDINATORS, value: "https://coordination-proxy:@coordinator.{{ $root.Release.Namespace }}.svc:2379#ca=$(CA)" }
  {{- end }}
{{- end }}

{{/* The mounts of both. The argument is the root. */}}
{{- define "coordination.proxyMounts" -}}
- { name: data, mountPath: /data }
{{- if .Values.ownCertificates }}
- { name: store, mountPath: /store, readOnly: true }
{{- else }}
- { name: token, mountPath: /var/run/secrets/coordination, readOnly: true }
{{- end }}
{{- end }}

{{/* The pod settings of both, which end with their volumes. The argument is a list of the root and the section's values. */}}
{{- define "coordination.proxyPod" -}}
{{- $root := index . 0 -}}
{{- if not $root.Values.ownCertificates -}}
serviceAccountName: coordination-proxy
{{ end -}}
automountServiceAccountToken: false
# More than the proxy's --stop-delay and --drain-time together.
terminationGracePeriodSeconds: 40
{{ include "coordination.pod" . }}
volumes:
  {{- range (index . 1).extraVolumes }}
  - {{ toJson . }}
  {{- end }}
  # A container that restarts while the store is unavailable finds the last known routes here.
  - name: data
    emptyDir: {}
  {{- if $root.Values.ownCertificates }}
  - name: store
    secret: { secretName: coordination-proxy-store, defaultMode: 0440 }
  {{- else }}
  {{- include "coordination.token" . | nindent 2 }}
  {{- end }}
{{- end }}
