image:
  repository: metroon
  tag: ""  # default: that of the chart
  pullPolicy: IfNotPresent

# Node N runs in the pod RELEASE-N, with the files in the secret RELEASE-node-N.
nodes: 3

# How a node with an empty volume starts: "init" in a new cluster, "add" as another member, "replace" after its volume was lost.
start: init

# The port for S3's clients, such as 9000; 0 for none.
s3:
  port: 0

storage:
  size: 20Gi
  className: ""  # default: that of the cluster

# Options for the JVM. By default its heap is a quarter of the memory limit.
javaOptions: -XX:MaxRAMPercentage=50

resources:
  requests:
    cpu: 500m
    memory: 2Gi
  limits:
    memory: 2Gi

# Environment variables of all nodes. They replace settings of node.yaml, for example METROON_DISK_HEADROOM_MIB: "1024".
env: {}

# Secrets and config maps whose keys become environment variables, for example [{secretRef: {name: s3}}].
envFrom: []

# Further volumes, as in a pod, for credentials and certificates. Nodes notice when these change, unless a mount has a subPath.
#   extraVolumes: [{name: s3, secret: {secretName: s3}}]
#   extraVolumeMounts: [{name: s3, mountPath: /etc/s3, readOnly: true}]
extraVolumes: []
extraVolumeMounts: []
