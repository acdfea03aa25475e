# The values for pods, with a private S3.
podAnnotations: {team: nodes}
config: memdi.log.level = INFO
affinity: &affinity
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms:
        - matchExpressions: [{key: disk, operator: Exists}]
extraVolumes: &volumes [{name: extra, emptyDir: {}}]
extraVolumeMounts: &mounts [{name: extra, mountPath: /extra}]
tls: {secretName: tls}
cluster: {secretName: nodes, authentication: on}
archive:
  keep: 30d
  every: 1min
  s3CaSecretName: private-ca
  podAnnotations: {team: archive}
  affinity: *affinity
  extraVolumes: *volumes
  extraVolumeMounts: *mounts
standby:
  enabled: true
  source: s3://backups/other
  s3CaSecretName: private-ca
  podAnnotations: {team: standby}
  affinity: *affinity
  extraVolumes: *volumes
  extraVolumeMounts: *mounts
backup:
  target: s3://backups/daily/
  serviceAccountName: backups
  s3CaSecretName: private-ca
  podAnnotations: {team: backup}
  affinity: *affinity
  extraVolumes: *volumes
  extraVolumeMounts: *mounts
