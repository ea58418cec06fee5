{{- if .Values.restore.enabled -}}
{{- if .Values.ownCertificates }}{{ fail "restore.enabled needs the built-in CA. Restore each member's volume by hand." }}{{ end -}}
{{- $part := list . (merge (pick .Values.members "nodeSelector" "tolerations" "priorityClassName") (pick .Values.backups "resources" "settings")) -}}
{{- $peer := printf "https://coordinator-0.coordinator-members.%s.svc:2380" .Release.Namespace -}}
# The StatefulSet adopts this claim. The other members join the restored one.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-coordinator-0
  labels: { app.kubernetes.io/name: coordinator }
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Delete=false,Prune=false
spec:
  {{- include "coordination.claim" . | nindent 2 }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: coordinator-restore
spec:
  backoffLimit: 0
  template:
    {{- with .Values.backups.podAnnotations }}
    metadata: { annotations: {{ toJson . }} }
    {{- end }}
    spec:
      restartPolicy: Never
      serviceAccountName: coordinator-backup
      automountServiceAccountToken: false
      {{- include "coordination.pod" $part | nindent 6 }}
      containers:
        - name: restore
          image: {{ include "coordination.image" (list . "coordctl") }}
          {{- include "coordination.container" $part | nindent 10 }}
          args:
            - backup
            - restore
            - {{ required "Set backups.place to the place with the backups." .Values.backups.place | toJson }}
            - --encryption-key-file=/secrets/backup.key
            - --name=coordinator-0
            - --data-dir=/data/member
            - --initial-advertise-peer-urls={{ $peer }}
            - --initial-cluster=coordinator-0={{ $peer }}
            {{- range .Values.restore.args }}
            - {{ toJson . }}
            {{- end }}
          envFrom:
            - secretRef: { name: coordinator-backup-variables, optional: true }
          env:
            - { name: TMPDIR, value: /scratch }
            {{- with include "coordination.settings" $part }}{{ trim . | nindent 12 }}{{ end }}
          volumeMounts:
            {{- range .Values.backups.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
            - { name: data, mountPath: /data }
            - { name: scratch, mountPath: /scratch }
            - { name: secrets, mountPath: /secrets, readOnly: true }
            {{- if .Values.backups.volumeClaim }}
            - { name: backups, mountPath: /backups }
            {{- end }}
      volumes:
        {{- range .Values.backups.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
        - name: data
          persistentVolumeClaim: { claimName: data-coordinator-0 }
        - name: scratch
          emptyDir: {}
        - name: secrets
          secret: { secretName: coordinator-backup, defaultMode: 0440 }
        {{- with .Values.backups.volumeClaim }}
        - name: backups
          persistentVolumeClaim: { claimName: {{ quote . }} }
        {{- end }}
{{- end }}
