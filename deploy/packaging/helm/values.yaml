# docs/operations/kubernetes.md explains the steps. Install one release in each namespace.

images:
  # Required: where you have pushed the images coordinator, coordination-proxy and coordctl.
  registry: ""
  # The default is the chart's version.
  tag: ""
  pullSecrets: []

# The user and group of all pods. Choose it before the installation. "assigned" leaves both to a platform such as OpenShift.
userId: 1654

# The DNS domain of Kubernetes, for the names in the members' certificates.
clusterDomain: cluster.local

members:
  replicas: 3
  # To shrink a cluster, run "coordctl member remove" for the last pods. Then set this and replicas to the new number.
  shrinkTo: 0
  # "coordinator --help" lists all settings. A change restarts the members, one at a time.
  settings:
    ETCD_QUOTA_BACKEND_BYTES: "2147483648"
  # A member derives its limits from the memory limit. A CPU limit would delay its heartbeats.
  resources:
    requests: { cpu: 500m, memory: 1Gi }
    limits: { memory: 1Gi }
  # Choose a class with SSDs. Kubernetes does not let you change these two later.
  storage: 10Gi
  storageClass: ""
  serviceAnnotations: {}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  podAnnotations: {}
  extraVolumes: []
  extraVolumeMounts: []
  # Makes upgrades wait while a member is down, and refuses to shrink by accident. It needs the permission to create a ValidatingAdmissionPolicy.
  upgradePolicy: true

proxy:
  # 0 installs no proxy.
  replicas: 2
  # "coordination-proxy --help" lists all settings. Put secret ones into the secret coordination-proxy-variables.
  settings: {}
  # LoadBalancer makes all services that have a route reachable from outside.
  serviceType: ClusterIP
  serviceAnnotations: {}
  # Local keeps the addresses of clients, which rate limits and access rules need.
  externalTrafficPolicy: ""
  # The name of a secret with tls.crt and tls.key. It turns on HTTPS.
  tlsSecret: ""
  resources:
    requests: { cpu: 500m, memory: 256Mi }
    limits: { memory: 1Gi }
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  podAnnotations: {}
  extraVolumes: []
  extraVolumeMounts: []

# A proxy with DNS on each node.
agent:
  enabled: false
  settings: {}
  resources:
    requests: { cpu: 100m, memory: 128Mi }
    limits: { memory: 1Gi }
  nodeSelector: {}
  # Add tolerations for tainted nodes whose pods use the agent.
  tolerations: []
  priorityClassName: ""
  podAnnotations: {}
  extraVolumes: []
  extraVolumeMounts: []

backups:
  # s3://BUCKET/PREFIX, or a folder below /backups. Without a place, no worker runs.
  place: ""
  # A claim that is mounted at /backups. Workers on different nodes need ReadWriteMany.
  volumeClaim: ""
  every: 1h
  # The encryption key. Without it, create the secret coordinator-backup with the key backup.key.
  key: ""
  # Further flags of "coordctl backup save".
  args: []
  # Variables such as AWS_REGION. Put secret ones into the secret coordinator-backup-variables.
  settings: {}
  # For example eks.amazonaws.com/role-arn.
  serviceAccountAnnotations: {}
  # The check of a backup needs as much memory as a member, and twice the size of a snapshot on disk.
  resources:
    requests: { cpu: 100m, memory: 1Gi, ephemeral-storage: 5Gi }
    limits: { memory: 1Gi }
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  podAnnotations: {}
  extraVolumes: []
  extraVolumeMounts: []

restore:
  # Starts no member, and restores the newest state in backups.place into the first member's volume.
  enabled: false
  # Further flags of "coordctl backup restore", such as --at.
  args: []

# Uses your own certificates instead of the built-in CA, as the plain manifests do. Users are then off until you enable them.
ownCertificates: false

# Only for manifests.sh. It leaves out what the files kustomization.yaml add.
kustomize: false
