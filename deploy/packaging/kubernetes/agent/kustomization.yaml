# A proxy with DNS on each node, for the cluster of the folder above. docs/operations/kubernetes.md has the steps.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

namespace: coordination

images:
  - name: coordination-proxy
    newName: registry.example.org/coordination-proxy
    newTag: 0.4.0

configMapGenerator:
  # "coordination-proxy --help" lists all settings. A change replaces the pods, one at a time.
  - name: coordination-agent
    literals:
      - COORDINATION_PROXY_COORDINATORS=https://coordinator.coordination.svc:2379
      - COORDINATION_PROXY_LISTEN=http://*:8080
      - COORDINATION_PROXY_DNS_LISTEN=*:8600

patches:
  - target: { kind: DaemonSet, name: coordination-agent }
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/resources
        value: { requests: { cpu: 100m, memory: 128Mi }, limits: { memory: 1Gi } }

resources: [agents.yaml]
