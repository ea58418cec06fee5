{{- if .Values.members.upgradePolicy -}}
{{- /* Policies have no namespace, so each release needs its own name. */ -}}
{{- $name := .Values.kustomize | ternary "coordinator-upgrade" (print "coordinator-upgrade-" .Release.Namespace) -}}
# An upgrade never takes the majority away. The controller of a StatefulSet ignores disruption budgets, and with "Parallel" it replaces a
# member while another one is down. This policy refuses that, and the controller tries again when the member is back.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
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
  name: {{ $name }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
  # The StatefulSet in the namespace of the pod.
  paramRef: { name: coordinator, parameterNotFoundAction: Allow }
{{- end }}
