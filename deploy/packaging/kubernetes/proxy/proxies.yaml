# Generated from helm/templates/proxies.yaml by manifests.sh.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: coordination-proxy
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: coordination-proxy }
---
apiVersion: v1
kind: Service
metadata:
  name: coordination-proxy
spec:
  selector: { app.kubernetes.io/name: coordination-proxy }
  ports:
    - { name: http, port: 80, targetPort: http }
    - { name: https, port: 443, targetPort: https }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: coordination-proxy
spec:
  replicas: 2
  # A proxy stops only after its replacement is ready.
  strategy:
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  minReadySeconds: 5
  selector:
    matchLabels: { app.kubernetes.io/name: coordination-proxy }
  template:
    metadata:
      labels: { app.kubernetes.io/name: coordination-proxy }
    spec:
      automountServiceAccountToken: false
      # More than the proxy's --stop-delay and --drain-time together.
      terminationGracePeriodSeconds: 40
      # Service link variables would collide with the programs' settings.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        runAsGroup: 1654
        fsGroup: 1654
        seccompProfile: { type: RuntimeDefault }
      volumes:
        # A container that restarts while the store is unavailable finds the last known routes here.
        - name: data
          emptyDir: {}
        - name: store
          secret: { secretName: coordination-proxy-store, defaultMode: 0440 }
        - name: tls
          secret: { secretName: coordination-proxy-tls, defaultMode: 0440, optional: true }
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: coordination-proxy }
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: coordination-proxy }
      containers:
        - name: proxy
          image: coordination-proxy
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          # This probe also makes the proxy keep its ports open for --stop-delay, until the service sends it no new connections.
          readinessProbe:
            httpGet: { path: /readyz, port: admin }
            periodSeconds: 2
            timeoutSeconds: 5
          envFrom:
            - configMapRef: { name: coordination-proxy }
            # For secret settings, such as COORDINATION_PROXY_PASSWORD.
            - secretRef: { name: coordination-proxy-variables, optional: true }
          env:
            - { name: COORDINATION_PROXY_ADMIN, value: "http://*:8081" }
            # Kubernetes 1.35 and later copy this label from the node. Without it, the value is empty, which means no zone.
            - name: COORDINATION_PROXY_ZONE
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } }
            - { name: COORDINATION_PROXY_STATE_FILE, value: /data/state }
            - { name: COORDINATION_PROXY_COORDINATOR_CA, value: /store/ca.crt }
            - { name: COORDINATION_PROXY_COORDINATOR_CERT, value: /store/tls.crt }
            - { name: COORDINATION_PROXY_COORDINATOR_KEY, value: /store/tls.key }
          ports:
            - { name: http, containerPort: 8080 }
            - { name: admin, containerPort: 8081 }
            - { name: https, containerPort: 8443 }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: store, mountPath: /store, readOnly: true }
            - { name: tls, mountPath: /tls, readOnly: true }
