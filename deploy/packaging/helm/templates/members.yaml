{{- $part := list . .Values.members -}}
{{- $settings := .Values.members.settings | default dict -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: coordinator
  {{- if .Values.restore.enabled }}
  annotations: { restoring: "true" }
  {{- else if or .Release.IsUpgrade .Values.members.shrinkTo }}
  {{- if and .Values.members.shrinkTo (gt (int .Values.members.replicas) (int .Values.members.shrinkTo)) }}
  {{- fail "members.shrinkTo must not be below members.replicas. Set it to 0 when you add members." }}
  {{- end }}
  annotations: { shrinkTo: {{ quote .Values.members.shrinkTo }}, revision: {{ quote .Release.Revision }} }
  {{- end }}
spec:
  {{- if .Values.ownCertificates }}
  # Another number needs another ETCD_INITIAL_CLUSTER, and in a running cluster "coordctl member add" or "remove".
  {{- end }}
  replicas: {{ .Values.restore.enabled | ternary 0 .Values.members.replicas }}
  serviceName: coordinator-members
  # No member is ready without a majority, so they start together. upgrade-policy.yaml makes upgrades wait for all members.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels: { app.kubernetes.io/name: coordinator }
  template:
    metadata:
      labels: { app.kubernetes.io/name: coordinator }
      {{- with .Values.members.podAnnotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      {{- if .Values.ownCertificates }}
      automountServiceAccountToken: false
      {{- else }}
      serviceAccountName: coordinator
      {{- end }}
      terminationGracePeriodSeconds: 40
      {{- include "coordination.pod" $part | nindent 6 }}
      # Members are on different machines, and in different zones, as far as there are enough of them. Machines with taints,
      # such as the control plane, do not count: members would stay pending for them.
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels: { app.kubernetes.io/name: coordinator }
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels: { app.kubernetes.io/name: coordinator }
      containers:
        - name: coordinator
          image: {{ include "coordination.image" (list . "coordinator") }}
          {{- include "coordination.container" $part | nindent 10 }}
          {{- if .Values.ownCertificates }}
          envFrom:
            {{- if .Values.kustomize }}
            - configMapRef: { name: coordinator }
            {{- end }}
            # Created by hand to replace a member. Its name is fixed, so that no other member restarts for it.
            - configMapRef: { name: coordinator-join, optional: true }
          {{- end }}
          env:
            - name: ETCD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            # Kubernetes 1.35 and later copy this label from the node. Without it, the value is empty, which means no zone.
            - name: ETCD_ZONE
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } }
            - name: NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            - { name: DOMAIN, value: coordinator-members.$(NAMESPACE).svc }
            {{- if .Values.ownCertificates }}
            - name: ETCD_INITIAL_CLUSTER
              value: "
                {{- range $n := until (int .Values.members.replicas) }}{{ if $n }},\
                {{ end }}coordinator-{{ $n }}=https://coordinator-{{ $n }}.$(DOMAIN):2380{{ end }}"
            {{- end }}
            - { name: ETCD_INITIAL_ADVERTISE_PEER_URLS, value: "https://$(ETCD_NAME).$(DOMAIN):2380" }
            - { name: ETCD_ADVERTISE_CLIENT_URLS, value: "https://$(ETCD_NAME).$(DOMAIN):2379" }
            - { name: ETCD_LISTEN_CLIENT_URLS, value: "https://0.0.0.0:2379" }
            - { name: ETCD_LISTEN_PEER_URLS, value: "https://0.0.0.0:2380" }
            - { name: ETCD_LISTEN_METRICS_URLS, value: "http://0.0.0.0:2381" }
            - { name: ETCD_DATA_DIR, value: /data/member }
            {{- if .Values.ownCertificates }}
            - { name: ETCD_CERT_FILE, value: /tls/tls.crt }
            - { name: ETCD_KEY_FILE, value: /tls/tls.key }
            - { name: ETCD_TRUSTED_CA_FILE, value: /tls/ca.crt }
            - { name: ETCD_CLIENT_CERT_AUTH, value: "true" }
            - { name: ETCD_PEER_CERT_FILE, value: /tls/tls.crt }
            - { name: ETCD_PEER_KEY_FILE, value: /tls/tls.key }
            - { name: ETCD_PEER_TRUSTED_CA_FILE, value: /tls/ca.crt }
            - { name: ETCD_PEER_CLIENT_CERT_AUTH, value: "true" }
            # DNS learns the address of a new pod late, so members know each other by the common name instead.
            - { name: ETCD_PEER_CERT_ALLOWED_CN, value: coordinator member }
            - { name: ETCD_PEER_SKIP_CLIENT_SAN_VERIFICATION, value: "true" }
            {{- else }}
            - { name: ETCD_KUBERNETES_SECRET, value: $(NAMESPACE)/coordinator }
            - { name: ETCD_KUBERNETES_SERVICE, value: "https://coordinator.$(NAMESPACE).svc:2379" }
            - { name: ETCD_KUBERNETES_AUDIENCE, value: coordination }
            {{- $domain := .Values.clusterDomain | default "cluster.local" }}
            {{- $hosts := list "coordinator" "coordinator.$(NAMESPACE)" (print "coordinator.$(NAMESPACE).svc." $domain)
              (print "$(ETCD_NAME).$(DOMAIN)." $domain) $settings.ETCD_CERTIFICATE_HOSTS }}
            {{- $settings = omit $settings "ETCD_CERTIFICATE_HOSTS" }}
            - { name: ETCD_CERTIFICATE_HOSTS, value: {{ compact $hosts | join "," | quote }} }
            {{- end }}
            {{- with include "coordination.settings" (list . (dict "settings" $settings)) }}{{ trim . | nindent 12 }}{{ end }}
          ports:
            - { name: client, containerPort: 2379 }
            - { name: peer, containerPort: 2380 }
            - { name: metrics, containerPort: 2381 }
          # A start can take long: it recovers the data, and the first one waits for the other members.
          startupProbe:
            httpGet: { path: /livez, port: metrics }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 900
          livenessProbe:
            httpGet: { path: /livez, port: metrics }
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: metrics }
            periodSeconds: 2
            timeoutSeconds: 5
          # The member serves until the service sends it no new connections.
          lifecycle:
            preStop:
              sleep: { seconds: 5 }
          volumeMounts:
            {{- range .Values.members.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
            - { name: data, mountPath: /data }
            {{- if .Values.ownCertificates }}
            - { name: tls, mountPath: /tls, readOnly: true }
            {{- end }}
      {{- if or .Values.ownCertificates .Values.members.extraVolumes }}
      volumes:
        {{- range .Values.members.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
        {{- if .Values.ownCertificates }}
        # The keys are those that cert-manager writes. Members load renewed files without a restart.
        - name: tls
          secret: { secretName: coordinator-tls, defaultMode: 0440 }
        {{- end }}
      {{- end }}
  volumeClaimTemplates:
    - metadata: { name: data }
      {{- if not .Values.kustomize }}
      spec:
        {{- include "coordination.claim" . | nindent 8 }}
      {{- end }}
