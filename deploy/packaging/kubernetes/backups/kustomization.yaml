# Two workers that save the cluster of the folder above to S3. docs/operations/backups.md has the steps.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

namespace: coordination

images:
  - name: coordctl
    newName: registry.example.org/coordctl
    newTag: 0.4.0

configMapGenerator:
  - name: coordinator-backup
    literals:
      - BACKUP_PLACE=s3://BUCKET/PREFIX
      - BACKUP_EVERY=1h
      - AWS_REGION=eu-west-1

patches:
  # In EKS, the role that may use the bucket. Elsewhere, remove this patch, and put the keys in the secret coordinator-backup-variables.
  - target: { kind: ServiceAccount, name: coordinator-backup }
    patch: |
      - op: add
        path: /metadata/annotations
        value: { eks.amazonaws.com/role-arn: "arn:aws:iam::ACCOUNT:role/ROLE" }
  - target: { kind: Deployment, name: coordinator-backup }
    patch: |
      # The check of a backup needs as much memory as a member, and twice the size of a snapshot on disk.
      - op: add
        path: /spec/template/spec/containers/0/resources
        value: { requests: { cpu: 100m, memory: 1Gi, ephemeral-storage: 5Gi }, limits: { memory: 1Gi } }

resources: [workers.yaml]
