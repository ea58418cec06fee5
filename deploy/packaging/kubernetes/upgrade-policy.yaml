# Generated from helm/templates/upgrade-policy.yaml by manifests.sh.
# Prevents quorum loss during upgrades. The controller of a StatefulSet ignores disruption budgets, and with "Parallel" it replaces a
# member while another one is down. This policy refuses that, and the controller tries again when the member is back.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: coordinator-upgrade
spec:
  paramKind: { apiVersion: apps/v1, kind: StatefulSet }
  matchConstraints:
    resourceRules:
      - { apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [DELETE] }
    objectSelector:
      matchLabels: { app.kubernetes.io/name: coordinator }
  matchConditions:
    - name: by-the-controller
      expression: >-
        request.userInfo.username in ['system:serviceaccount:kube-system:statefulset-controller', 'system:kube-controller-manager']
    - name: member-is-ready
      expression: oldObject.status.?conditions.orValue([]).exists(condition, condition.type == 'Ready' && condition.status == 'True')
  validations:
    - expression: params.status.?readyReplicas.orValue(0) >= params.spec.replicas
      message: The upgrade waits until all members are ready. Repair the member that is down, or delete its pod to upgrade it first.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: coordinator-upgrade
spec:
  policyName: coordinator-upgrade
  validationActions: [Deny]
  # The StatefulSet in the namespace of the pod.
  paramRef: { name: coordinator, parameterNotFoundAction: Allow }
