# Two proxies behind one service, for the cluster of the folder above. docs/operations/kubernetes.md has the steps.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

namespace: coordination

images:
  - name: coordination-proxy
    newName: registry.example.org/coordination-proxy
    newTag: 0.4.0

configMapGenerator:
  # "coordination-proxy --help" lists all settings. A change replaces the pods, one at a time.
  - name: coordination-proxy
    literals:
      - COORDINATION_PROXY_COORDINATORS=https://coordinator.coordination.svc:2379
      - COORDINATION_PROXY_LISTEN=http://*:8080
      # For HTTPS, create the secret coordination-proxy-tls, and replace the line above with these:
      # - COORDINATION_PROXY_LISTEN=http://*:8080,https://*:8443
      # - COORDINATION_PROXY_TLS_CERT=/tls/tls.crt
      # - COORDINATION_PROXY_TLS_KEY=/tls/tls.key

patches:
  - target: { kind: Deployment, name: coordination-proxy }
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/resources
        value: { requests: { cpu: 500m, memory: 256Mi }, limits: { memory: 1Gi } }
  - target: { kind: Service, name: coordination-proxy }
    patch: |
      # LoadBalancer makes all services that have a route reachable from outside.
      - op: add
        path: /spec/type
        value: ClusterIP

resources: [proxies.yaml]
