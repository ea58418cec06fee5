{{- with .Values.backups -}}
{{- if and .place (not (hasPrefix "s3://" .place)) (not (and .volumeClaim (regexMatch "^/backups(/|$)" .place))) -}}
{{- fail "backups.place must begin with s3://, or be a folder below /backups with a backups.volumeClaim." -}}
{{- end -}}
{{- end -}}
{{- if .Values.backups.place -}}
{{- $part := list . .Values.backups -}}
{{- $settings := merge (dict "BACKUP_PLACE" .Values.backups.place "BACKUP_EVERY" .Values.backups.every) .Values.backups.settings -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: coordinator-backup
  {{- with .Values.backups.serviceAccountAnnotations }}
  annotations: {{ toJson . }}
  {{- end }}
{{- with .Values.backups.key }}
---
apiVersion: v1
kind: Secret
metadata:
  name: coordinator-backup
  annotations:
    helm.sh/resource-policy: keep
data:
  backup.key: {{ b64enc . }}
{{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: coordinator-backup
spec:
  # The processes elect one worker. The other one takes over if it fails.
  replicas: {{ .Values.restore.enabled | ternary 0 2 }}
  selector:
    matchLabels: { app.kubernetes.io/name: coordinator-backup }
  template:
    metadata:
      labels: { app.kubernetes.io/name: coordinator-backup }
      {{- with .Values.backups.podAnnotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      serviceAccountName: coordinator-backup
      automountServiceAccountToken: false
      {{- include "coordination.pod" $part | nindent 6 }}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: coordinator-backup }
      containers:
        - name: worker
          image: {{ include "coordination.image" (list . "coordctl") }}
          {{- include "coordination.container" $part | nindent 10 }}
          args: [backup, save, $(BACKUP_PLACE), --every=$(BACKUP_EVERY), --encryption-key-file=/secrets/backup.key
            {{- range .Values.backups.args }}, {{ toJson . }}{{ end }}]
          envFrom:
            {{- if .Values.kustomize }}
            - configMapRef: { name: coordinator-backup }
            {{- end }}
            # For AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or ETCDCTL_USER.
            - secretRef: { name: coordinator-backup-variables, optional: true }
          env:
            - name: NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            - { name: DOMAIN, value: coordinator-members.$(NAMESPACE).svc }
            {{- if not .Values.ownCertificates }}
            {{- include "coordination.ca" . | nindent 12 }}
            {{- end }}
            # Each member by its name, because the steps of a backup compare one member with its snapshot.
            - name: ETCDCTL_ENDPOINTS
              value: "
                {{- range $n := until (int .Values.members.replicas) }}{{ if $n }},\
                {{ end }}https://{{ if not $.Values.ownCertificates }}coordinator-backup:@{{ end }}coordinator-{{ $n }}.$(DOMAIN):2379{{ end }}
                {{- if not .Values.ownCertificates }}#ca=$(CA){{ end }}"
            {{- if .Values.ownCertificates }}
            - { name: ETCDCTL_CACERT, value: /secrets/ca.crt }
            - { name: ETCDCTL_CERT, value: /secrets/tls.crt }
            - { name: ETCDCTL_KEY, value: /secrets/tls.key }
            {{- end }}
            - { name: TMPDIR, value: /scratch }
            {{- with include "coordination.settings" (list . (dict "settings" $settings)) }}{{ trim . | nindent 12 }}{{ end }}
          volumeMounts:
            {{- range .Values.backups.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
            - { name: scratch, mountPath: /scratch }
            - { name: secrets, mountPath: /secrets, readOnly: true }
            {{- if not .Values.ownCertificates }}
            - { name: token, mountPath: /var/run/secrets/coordination, readOnly: true }
            {{- end }}
            {{- if .Values.backups.volumeClaim }}
            - { name: backups, mountPath: /backups }
            {{- end }}
      volumes:
        {{- range .Values.backups.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
        - name: scratch
          emptyDir: {}
        # The worker reads these files at its start. Restart it after you renew the certificate.
        - name: secrets
          secret: { secretName: coordinator-backup, defaultMode: 0440 }
        {{- if not .Values.ownCertificates }}
        {{- include "coordination.token" . | nindent 8 }}
        {{- end }}
        {{- with .Values.backups.volumeClaim }}
        - name: backups
          persistentVolumeClaim: { claimName: {{ quote . }} }
        {{- end }}
{{- end }}
