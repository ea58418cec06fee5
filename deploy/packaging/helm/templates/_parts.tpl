{{/* An image. The argument is a list of the root and the image's name. */}}
{{- define "coordination.image" -}}
{{- $root := index . 0 -}}
{{- if $root.Values.kustomize -}}
{{ index . 1 }}
{{- else -}}
{{- $registry := required "Set images.registry to the registry with your images." $root.Values.images.registry | trimSuffix "/" -}}
{{ printf "%s/%s:%v" $registry (index . 1) ($root.Values.images.tag | default $root.Chart.AppVersion) | quote }}
{{- end -}}
{{- end }}

{{/* The settings that all pods have. The argument is a list of the root and the values of the pod's section. */}}
{{- define "coordination.pod" -}}
{{- $part := index . 1 -}}
# Service link variables would collide with the programs' settings.
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  {{- $user := (index . 0).Values.userId | default 1654 }}
  {{- if not (kindIs "string" $user) }}
  runAsUser: {{ int $user }}
  runAsGroup: {{ int $user }}
  fsGroup: {{ int $user }}
  {{- end }}
  {{- if hasKey $part "storage" }}
  fsGroupChangePolicy: OnRootMismatch
  {{- end }}
  seccompProfile: { type: RuntimeDefault }
{{- with (index . 0).Values.images.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- with $part.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- with $part.nodeSelector }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- with $part.tolerations }}
tolerations: {{ toJson . }}
{{- end }}
{{- end }}

{{/* The settings that all containers have, with the same argument. */}}
{{- define "coordination.container" -}}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
{{- if not (index . 0).Values.kustomize }}
resources: {{ toJson (index . 1).resources }}
{{- end }}
{{- end }}

{{/* The variables of a section's settings, with the same argument. Helm reads numbers as floats, and "$" would begin a reference. */}}
{{- define "coordination.settings" -}}
{{- if not (index . 0).Values.kustomize }}
{{- range $name, $value := (index . 1).settings }}
{{- if not (kindIs "invalid" $value) }}
{{- $text := kindIs "string" $value | ternary $value (toJson $value) }}
- { name: {{ quote $name }}, value: {{ replace "$" "$$" $text | toJson }} }
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/* The variable CA, for connection settings. The pod starts when the first member has saved it. */}}
{{- define "coordination.ca" -}}
- name: CA
  valueFrom: { secretKeyRef: { name: coordinator, key: ca } }
{{- end }}

{{/* The service account token. It stays valid through a four-hour outage of the API server. */}}
{{- define "coordination.token" -}}
- name: token
  projected:
    sources:
      - serviceAccountToken: { audience: coordination, path: token, expirationSeconds: 86400 }
{{- end }}

{{/* The specification of a member's claim. The argument is the root. */}}
{{- define "coordination.claim" -}}
accessModes: [ReadWriteOnce]
resources: { requests: { storage: {{ quote .Values.members.storage }} } }
{{- with .Values.members.storageClass }}
storageClassName: {{ quote . }}
{{- end }}
{{- end }}
