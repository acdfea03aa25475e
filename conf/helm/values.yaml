# The values of the chart. docs/kubernetes.md says how to install, update and scale.

# Built from the Dockerfile, such as registry.example.com/memdi:0.4.0.
image: memdi
imagePullSecrets: []

# The number of nodes. Drain the highest pods before you lower it.
replicas: 3

# The heap takes 70 % of the limit. The JVM needs about 200 MB more, and network buffers take the rest.
# With RocksDB, set 3Gi.
resources:
  requests:
    cpu: "1"
    memory: 2Gi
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

tls:
  # A Secret with tls.crt, tls.key and ca.crt. Empty: no TLS.
  secretName: ""
  # A private CA of cert-manager that issues this Secret, such as {name: my-ca, kind: ClusterIssuer}.
  issuerRef: {}
  # Further names for that certificate.
  dnsNames: []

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
  # A Secret with AWS_REGION, AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Empty: RELEASE-archive.
  envSecretName: ""
  # A service account with a role for the bucket, as in EKS. The Secret then needs only AWS_REGION.
  serviceAccountName: ""
  # A user with the role operator is enough. Its Secret has the key "secret". Empty: that of admin.
  user: admin
  secretName: ""
  resources:
    requests:
      cpu: 250m
      memory: 1536Mi
    limits:
      memory: 1536Mi

# Backups to a volume: see docs/backup.md.
backup:
  enabled: false
  schedule: "0 3 * * *"
  keepDays: 14
  storage:
    size: 50Gi
    className: ""
  # As for the archive.
  user: admin
  secretName: ""
  resources:
    limits:
      memory: 512Mi

# PodMonitors and the alerts, for the Prometheus Operator.
monitoring:
  enabled: false
  # A Secret with the key "secret": the generated secret of a user with the role monitor. Empty: RELEASE-monitor.
  secretName: ""
  # The labels by which your Prometheus selects monitors and rules.
  labels: {}
  alerts: true
