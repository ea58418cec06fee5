# Generated from helm/templates/workers.yaml by manifests.sh.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: coordinator-backup
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: coordinator-backup
spec:
  # The processes elect one worker. The other one takes over if it fails.
  replicas: 2
  selector:
    matchLabels: { app.kubernetes.io/name: coordinator-backup }
  template:
    metadata:
      labels: { app.kubernetes.io/name: coordinator-backup }
    spec:
      serviceAccountName: coordinator-backup
      automountServiceAccountToken: false
      # Service link variables would collide with the programs' settings.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        runAsGroup: 1654
        fsGroup: 1654
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: coordinator-backup }
      containers:
        - name: worker
          image: coordctl
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          args: [backup, save, $(BACKUP_PLACE), --every=$(BACKUP_EVERY), --encryption-key-file=/secrets/backup.key]
          envFrom:
            - configMapRef: { name: coordinator-backup }
            # For AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or ETCDCTL_USER.
            - secretRef: { name: coordinator-backup-variables, optional: true }
          env:
            - name: NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            - { name: DOMAIN, value: coordinator-members.$(NAMESPACE).svc }
            # Each member by its name, because the steps of a backup compare one member with its snapshot.
            - name: ETCDCTL_ENDPOINTS
              value: "https://coordinator-0.$(DOMAIN):2379,\
                https://coordinator-1.$(DOMAIN):2379,\
                https://coordinator-2.$(DOMAIN):2379"
            - { name: ETCDCTL_CACERT, value: /secrets/ca.crt }
            - { name: ETCDCTL_CERT, value: /secrets/tls.crt }
            - { name: ETCDCTL_KEY, value: /secrets/tls.key }
            - { name: TMPDIR, value: /scratch }
          volumeMounts:
            - { name: scratch, mountPath: /scratch }
            - { name: secrets, mountPath: /secrets, readOnly: true }
      volumes:
        - name: scratch
          emptyDir: {}
        # The worker reads these files at its start. Restart it after you renew the certificate.
        - name: secrets
          secret: { secretName: coordinator-backup, defaultMode: 0440 }
