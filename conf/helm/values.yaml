# The values of the chart. docs/kubernetes.md says how to install, update and scale. A key without a value has its
# default.

# The name of all objects, and the pods' label "app". Empty: that of the release, called RELEASE below. Set it where
# this chart is a dependency. A change makes a new cluster, with new volumes.
fullnameOverride: ""

# Built from the Dockerfile, such as registry.example.com/memdi:0.7.0.
image: memdi
imagePullSecrets: []

# The number of nodes. Drain the highest pods before you lower it.
replicas: 3

# The heap takes all of the limit except 450 MiB and 5 %, which the JVM and network buffers need, and at least 70 %.
# With RocksDB, set 3Gi. Kubernetes reserves the whole limit, unless you add a request for memory.
resources:
  requests:
    cpu: "1"
  limits:
    memory: 2Gi

# The volume of each node. Kubernetes can't change these two in an existing StatefulSet.
storage:
  size: 20Gi
  className: ""

# Further settings of all nodes, in HOCON. A change restarts the pods in turn. Whoever may read pods can read them.
config: ""
# Further variables of the nodes, such as JDK_JAVA_OPTIONS, as in a container's "env".
env: []

# These four are only for the nodes. The archive, the standby and the backups have their own.
podAnnotations: {}
affinity: {}
extraVolumes: []
extraVolumeMounts: []

# These three are for all pods.
nodeSelector: {}
tolerations: []
priorityClassName: ""

zones:
  # true: a pod waits if it can't be spread evenly over the zones. false: the spread is a preference.
  required: false

guard:
  # Admission policies that keep updates and scaling from taking a shard's majority. They belong to no
  # namespace, so they need a cluster administrator. docs/kubernetes.md says what to do if you are none.
  enabled: true
  # true: they guard the StatefulSet of this name in every namespace. For manifests that name no namespace.
  allNamespaces: false

networkPolicy:
  enabled: true

sentinel:
  enabled: true

replicaPort:
  # Port 6380 answers as a Redis replica, and Sentinels list it: see docs/failover.md. All their clients must reach it.
  # So if config or env advertises other addresses, it stays closed until they set one for resp-replica too.
  enabled: true

tls:
  # A Secret with tls.crt, tls.key and ca.crt. Empty: no TLS.
  secretName: ""
  # A private CA of cert-manager that issues this Secret, such as {name: my-ca, kind: ClusterIssuer}.
  issuerRef: {}
  # Further names for that certificate.
  dnsNames: []

# Without TLS, the nodes prove a shared secret to each other.
cluster:
  # A Secret with the key "secret". Empty: RELEASE-cluster if it exists. Otherwise each node derives the secret
  # from that of admin, and keeps it on its volume. A change needs a restart of all pods at once.
  secretName: ""
  # auto: unless the volumes are from a cluster without a secret, such as one of 0.6.0. "on": always. "off": never.
  # A change needs a restart of all pods at once.
  authentication: auto

users:
  # A Secret with the key "secret", for the user admin. Empty: RELEASE-admin.
  adminSecretName: ""
  # A Secret with the key "users.conf", in place of the file on each volume. It must have the user admin, with
  # the secret above. Nodes read changes without a restart.
  fileSecretName: ""

# A continuous backup: see docs/archive.md.
archive:
  enabled: false
  # Such as s3://backups/shop.
  target: ""
  # How long points are kept, such as 30d or 12h. Empty: 7d. Minutes are "min", and there are no months.
  keep: ""
  # The time between two points, such as 1min. Empty: 10s.
  every: ""
  # A Secret with AWS_REGION, AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Empty: RELEASE-archive.
  envSecretName: ""
  # A service account with a role for the bucket, as in EKS. The Secret then needs only AWS_REGION.
  serviceAccountName: ""
  # A Secret with the key "ca.crt", if a private CA has issued the certificate of your S3.
  s3CaSecretName: ""
  # An operator is enough, but only an admin stores the users. Its Secret has the key "secret". Empty: that of admin.
  user: admin
  secretName: ""
  resources:
    requests:
      cpu: 250m
    limits:
      memory: 1536Mi
  podAnnotations: {}
  affinity: {}
  extraVolumes: []
  extraVolumeMounts: []

# Makes this cluster a standby of another one: see docs/sites.md. Disable it after a promotion.
standby:
  enabled: false
  # The other cluster's archive.target.
  source: ""
  # As for the archive. An empty envSecretName is RELEASE-standby. The user must be an admin.
  envSecretName: ""
  serviceAccountName: ""
  s3CaSecretName: ""
  user: admin
  secretName: ""
  # The pod holds a copy of all keys: in its heap, which gets half of the limit, or in an emptyDir.
  resources: {requests: {cpu: 250m}, limits: {memory: 2Gi}}
  podAnnotations: {}
  affinity: {}
  extraVolumes: []
  extraVolumeMounts: []

# Backups to a volume or to S3: see docs/backup.md.
backup:
  enabled: false
  schedule: "0 3 * * *"
  # Such as s3://backups/daily, in place of the volume. Give the bucket a lifecycle rule: keepDays does not apply.
  target: ""
  keepDays: 14
  storage:
    size: 50Gi
    className: ""
  # As for the archive. An empty envSecretName is RELEASE-backup, and is used only with a target.
  envSecretName: ""
  serviceAccountName: ""
  s3CaSecretName: ""
  user: admin
  secretName: ""
  resources:
    limits:
      memory: 512Mi
  podAnnotations: {}
  affinity: {}
  extraVolumes: []
  extraVolumeMounts: []

# PodMonitors and the alerts, for the Prometheus Operator.
monitoring:
  enabled: false
  # A Secret with the key "secret": the generated secret of a user with the role monitor. Empty: RELEASE-monitor.
  secretName: ""
  # The labels by which your Prometheus selects monitors and rules.
  labels: {}
  alerts: true
