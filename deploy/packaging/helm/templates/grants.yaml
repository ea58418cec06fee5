{{- $accounts := dict -}}
{{- if or .Values.proxy.replicas .Values.agent.enabled }}{{ $_ := set $accounts "proxy" "coordination-proxy" }}{{ end -}}
{{- if .Values.backups.place }}{{ $_ := set $accounts "backup" "coordinator-backup" }}{{ end -}}
{{- if not (or .Values.ownCertificates .Values.restore.enabled) -}}
{{- $part := list . (set (pick .Values.members "nodeSelector" "tolerations" "priorityClassName" "podAnnotations") "resources" (dict
  "requests" (dict "cpu" "50m" "memory" "128Mi") "limits" (dict "memory" "256Mi"))) -}}
{{- range $role, $account := $accounts }}
---
# Lets a service account sign in with a built-in role. A job cannot be changed, so its name changes with its settings.
apiVersion: batch/v1
kind: Job
metadata:
  name: coordinator-grant-{{ $role }}-{{ list $.Chart.Version $.Values.images $.Values.userId (last $part) | toJson | sha256sum | trunc 8 }}
spec:
  backoffLimit: 100
  template:
    {{- with $.Values.members.podAnnotations }}
    metadata: { annotations: {{ toJson . }} }
    {{- end }}
    spec:
      restartPolicy: OnFailure
      automountServiceAccountToken: false
      {{- include "coordination.pod" $part | nindent 6 }}
      containers:
        - name: grant
          image: {{ include "coordination.image" (list $ "coordctl") }}
          {{- include "coordination.container" $part | nindent 10 }}
          args: [app, add, {{ $account }}, role, {{ $role }}, account, "{{ $.Release.Namespace }}/{{ $account }}", --update]
          env:
            {{- include "coordination.ca" . | nindent 12 }}
            - { name: ETCDCTL_ENDPOINTS, value: "https://coordinator.{{ $.Release.Namespace }}.svc:2379#ca=$(CA)" }
            - { name: ETCDCTL_USER, value: root }
            - name: ETCDCTL_PASSWORD
              valueFrom: { secretKeyRef: { name: coordinator, key: root-password } }
            # The members become ready after the secret is written.
            - { name: ETCDCTL_DIAL_TIMEOUT, value: 1m }
            - { name: ETCDCTL_COMMAND_TIMEOUT, value: 1m }
{{- end }}
{{- end }}
