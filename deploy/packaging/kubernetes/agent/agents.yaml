# Generated from helm/templates/agents.yaml by manifests.sh.
# Every pod reaches the agent of its own node at this address. The agents need no ports or privileges of the host.
apiVersion: v1
kind: Service
metadata:
  name: coordination-agent
spec:
  internalTrafficPolicy: Local
  selector: { app.kubernetes.io/name: coordination-agent }
  ports:
    - { name: http, port: 80, targetPort: http }
    - { name: dns, port: 53, targetPort: dns, protocol: UDP }
    - { name: dns-tcp, port: 53, targetPort: dns-tcp }
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: coordination-agent
spec:
  # An agent stops only after its replacement on the same node is ready.
  updateStrategy:
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  minReadySeconds: 5
  selector:
    matchLabels: { app.kubernetes.io/name: coordination-agent }
  template:
    metadata:
      labels: { app.kubernetes.io/name: coordination-agent }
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
      # Add tolerations for tainted nodes whose pods use the agent.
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
            - configMapRef: { name: coordination-agent }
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
            - { name: dns, containerPort: 8600, protocol: UDP }
            - { name: dns-tcp, containerPort: 8600 }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: store, mountPath: /store, readOnly: true }
