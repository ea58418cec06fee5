# The address for clients. It leads only to members that can serve.
apiVersion: v1
kind: Service
metadata:
  name: coordinator
  {{- with .Values.members.serviceAnnotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  selector: { app.kubernetes.io/name: coordinator }
  ports:
    - { name: client, port: 2379, targetPort: client }
---
# DNS names of the members. They are published before the pods are ready, because members need each other to start.
apiVersion: v1
kind: Service
metadata:
  name: coordinator-members
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: coordinator }
  ports:
    - { name: client, port: 2379, targetPort: client }
    - { name: peer, port: 2380, targetPort: peer }
    - { name: metrics, port: 2381, targetPort: metrics }
