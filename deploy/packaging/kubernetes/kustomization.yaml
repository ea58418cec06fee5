# A cluster of three members with TLS. This file has the settings that usually change; docs/operations/kubernetes.md has the steps.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

namespace: coordination

images:
  - name: coordinator
    newName: registry.example.org/coordinator
    newTag: 0.4.0

configMapGenerator:
  # "coordinator --help" lists all settings. A change restarts the members, one at a time.
  - name: coordinator
    literals:
      - ETCD_AUTO_COMPACTION_RETENTION=1h
      - ETCD_QUOTA_BACKEND_BYTES=2147483648

patches:
  - target: { kind: StatefulSet, name: coordinator }
    patch: |
      # A member takes its own limits from that of its memory. A limit for the processor would delay its heartbeats.
      - op: add
        path: /spec/template/spec/containers/0/resources
        value: { requests: { cpu: 500m, memory: 1Gi }, limits: { memory: 1Gi } }
      # Add storageClassName for a class with SSDs. Kubernetes does not let you change this later.
      - op: add
        path: /spec/volumeClaimTemplates/0/spec
        value: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } } }

resources: [services.yaml, members.yaml, disruption-budget.yaml, upgrade-policy.yaml]
