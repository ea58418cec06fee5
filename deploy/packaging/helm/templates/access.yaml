{{- if not .Values.ownCertificates -}}
# The first member fills this secret. It belongs to the volumes, so it stays with them when the release is uninstalled.
apiVersion: v1
kind: Secret
metadata:
  name: coordinator
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Delete=false
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: coordinator
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: coordinator
rules:
  - { apiGroups: [""], resources: [secrets], resourceNames: [coordinator], verbs: [get, patch] }
  # The first member creates no cluster while another volume may have one.
  - { apiGroups: [""], resources: [persistentvolumeclaims], verbs: [list] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: coordinator
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: coordinator }
subjects:
  - { kind: ServiceAccount, name: coordinator, namespace: {{ quote .Release.Namespace }} }
{{- if or .Values.proxy.replicas .Values.agent.enabled }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: coordination-proxy
{{- end }}
{{- end }}
