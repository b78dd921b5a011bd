image:
  repository: metroon
  tag: ""  # default: that of the chart
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Node N runs in the pod RELEASE-N. Three survive the loss of one, and five that of two.
nodes: 3

# Those of them that join without a vote, such as [4]. It changes no existing member. See docs/operations/second-site.md.
learners: []

# Deprecated, and has no effect: a node with an empty volume asks its peers.
start: init

# Pods spread over the workers, and share one if there are too few. With true they never do: use that in production.
onePerWorker: false

# Stops all nodes and keeps their pods, for a restore or after a lost quorum.
maintenance: false

# Starts nodes on copies of their volumes, as Velero makes them. Only if all were copied while no node ran.
moved: false

# How long the hook may take, which counts all chunks for each node that leaves. Keep it below Helm's --timeout.
hookSeconds: 280

# A secret with ca.crt, ca.key and secret, as "metroon config secrets" makes them. Default: RELEASE-cluster, made once.
existingSecret: ""

auth:
  # A secret with root's first password, and optionally accessKeyId and secretAccessKey. Default: RELEASE-login, made once.
  existingSecret: ""

tls:
  # Further names and addresses for the nodes' certificates, such as that of a load balancer.
  names: []
  # A secret with tls.crt, tls.key and optionally ca.crt, for clients. It must be valid for *.RELEASE-nodes.NAMESPACE.svc too.
  # Set it at the installation: while only some nodes have it, writes of large files can fail.
  existingSecret: ""

clusterDomain: cluster.local

# The port for S3's clients; 0 for none.
s3:
  port: 9000

storage:
  size: 20Gi
  className: ""  # default: that of the cluster
  # More volumes for each node, for the content of large files. See docs/operations/disks.md.
  # disks: [{name: a, size: 4Ti, className: hdd}]

service:
  type: ClusterIP
  annotations: {}

ingress:
  enabled: false
  className: ""
  host: ""
  s3Host: ""
  tls: []  # as in an Ingress
  # The nodes speak HTTPS, and uploads have any size. The chart tells ingress-nginx; other controllers need their own annotations.
  annotations: {}

serviceMonitor:
  enabled: false
  labels: {}
  interval: 30s
  # A secret with the token of a user in the group metrics, and ca.crt. Default: RELEASE-metrics.
  existingSecret: ""

# Volumes for other pods: docs/operations/volumes.md.
csi:
  enabled: false
  # The URLs of a cluster elsewhere, comma-separated. The release then has only the driver.
  endpoints: ""
  # A secret with a superuser's token or root's password, and ca.crt. Default: that of auth. Only the job that makes the driver's tokens gets it.
  existingSecret: ""
  # Neither can change while there are volumes. Each release needs its own.
  driverName: csi.metroon.io
  directory: /volumes
  # Existing directories at or below which a PersistentVolume may have its handle.
  staticDirectories: []
  kubeletDirectory: /var/lib/kubelet
  # The volumes of a worker share this limit equally. Each needs 64Mi or more.
  memory: 2Gi
  volumesPerWorker: 24
  javaOptions: ""
  # For the pods on each worker, which tolerate all taints.
  nodeSelector: {}
  priorityClassName: system-node-critical
  # It has the name of the release.
  storageClass:
    create: true
    reclaimPolicy: Delete
    mountOptions: []
    parameters: {}
    annotations: {}
  # Other images for provisioner, resizer or snapshotter than those in templates/csi-controller.yaml. "" leaves one out.
  # The snapshotter runs if Helm finds the API for snapshots, or if you name its image.
  sidecars: {}

# Options for the JVM. By default its heap is a quarter of the memory limit.
javaOptions: -XX:MaxRAMPercentage=50

resources:
  requests:
    cpu: 250m
    memory: 1Gi
  limits:
    memory: 2Gi

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

# Added to that of each container, which has no capabilities and a read-only root file system.
securityContext: {}

podAnnotations: {}
podLabels: {}
priorityClassName: ""
nodeSelector: {}
tolerations: []
affinity: {}
topologySpreadConstraints: []

# Settings of all nodes as environment variables, for example METROON_DISK_HEADROOM_MIB: "1024".
env: {}

# Secrets and config maps whose keys become environment variables, for example [{secretRef: {name: s3}}].
envFrom: []

# Further volumes, as in a pod, for credentials and certificates. Nodes notice when these change, unless a mount has a subPath.
#   extraVolumes: [{name: s3, secret: {secretName: s3}}]
#   extraVolumeMounts: [{name: s3, mountPath: /etc/s3, readOnly: true}]
extraVolumes: []
extraVolumeMounts: []
