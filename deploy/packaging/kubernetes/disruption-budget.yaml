# Generated from helm/templates/disruption-budget.yaml by manifests.sh.
# Prevents quorum loss during node drains.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: coordinator
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: coordinator }
