{{- if .Values.members.upgradePolicy -}}
{{- /* Policies have no namespace, so each release needs its own name. */ -}}
{{- $name := .Values.kustomize | ternary "coordinator-upgrade" (print "coordinator-upgrade-" .Release.Namespace) -}}
# Prevents quorum loss during upgrades. The controller of a StatefulSet ignores disruption budgets, and with "Parallel" it replaces a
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
{{- if not .Values.kustomize }}
  matchResources:
    namespaceSelector:
      matchLabels: { kubernetes.io/metadata.name: {{ quote .Release.Namespace }} }
---
# Prevents quorum loss when an upgrade forgets members.replicas, or a rollback returns to a restore.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: coordinator-size-{{ .Release.Namespace }}
spec:
  matchConstraints:
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        resources: [statefulsets, statefulsets/scale]
        resourceNames: [coordinator]
        operations: [UPDATE]
    namespaceSelector:
      matchLabels: { kubernetes.io/metadata.name: {{ quote .Release.Namespace }} }
  variables:
    - { name: before, expression: "oldObject.spec.?replicas.orValue(0)" }
    - { name: after, expression: "object.spec.?replicas.orValue(0)" }
  validations:
    - expression: >-
        variables.after == 0 || variables.after >= variables.before
        || object.metadata.?annotations.shrinkTo.orValue('') == string(variables.after)
        && oldObject.metadata.?annotations.shrinkTo.orValue('') != string(variables.after)
        && int(object.metadata.?annotations.revision.orValue('0')) >= int(oldObject.metadata.?annotations.revision.orValue('0'))
      message: >-
        Stopped pods would remain voters. Remove their members with coordctl, and then change members.replicas and members.shrinkTo
        in one upgrade. If shrinkTo has that number already, first set it to 0.
    - expression: variables.before == 0 || !object.metadata.?annotations.restoring.hasValue()
      message: A restore would stop the running members. Uninstall the release first. Do not roll back to the revision of a restore.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: coordinator-size-{{ .Release.Namespace }}
spec:
  policyName: coordinator-size-{{ .Release.Namespace }}
  validationActions: [Deny]
{{- end }}
{{- end }}
