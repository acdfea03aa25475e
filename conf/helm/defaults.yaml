# Copied from values.yaml by src/packaging/render-manifests. Templates take missing values from here.
fullnameOverride: ""
image: memdi
imagePullSecrets: []
replicas: 3
resources:
  requests:
    cpu: "1"
  limits:
    memory: 2Gi
storage:
  size: 20Gi
  className: ""
config: ""
env: []
podAnnotations: {}
affinity: {}
extraVolumes: []
extraVolumeMounts: []
nodeSelector: {}
tolerations: []
priorityClassName: ""
zones:
  required: false
guard:
  enabled: true
  allNamespaces: false
networkPolicy:
  enabled: true
sentinel:
  enabled: true
replicaPort:
  enabled: true
tls:
  secretName: ""
  issuerRef: {}
  dnsNames: []
cluster:
  secretName: ""
  authentication: auto
users:
  adminSecretName: ""
  fileSecretName: ""
archive:
  enabled: false
  target: ""
  keep: ""
  every: ""
  envSecretName: ""
  serviceAccountName: ""
  s3CaSecretName: ""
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
standby:
  enabled: false
  source: ""
  envSecretName: ""
  serviceAccountName: ""
  s3CaSecretName: ""
  user: admin
  secretName: ""
  resources: {requests: {cpu: 250m}, limits: {memory: 2Gi}}
  podAnnotations: {}
  affinity: {}
  extraVolumes: []
  extraVolumeMounts: []
backup:
  enabled: false
  schedule: "0 3 * * *"
  target: ""
  keepDays: 14
  storage:
    size: 50Gi
    className: ""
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
monitoring:
  enabled: false
  secretName: ""
  labels: {}
  alerts: true
