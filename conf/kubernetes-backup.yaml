# A daily backup of the cluster of kubernetes.yaml. Set "image" as there, and then:
#
#   kubectl apply -f conf/kubernetes-backup.yaml
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: memdi-backups
spec:
  accessModes: ["ReadWriteOnce"]
  resources:
    requests:
      storage: 50Gi
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: memdi-backup
spec:
  schedule: "0 3 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      template:
        spec:
          restartPolicy: Never
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            fsGroup: 10001
          containers:
            - name: backup
              image: memdi
              command:
                - sh
                - -ec
                # Old files are deleted only after a complete backup.
                - |
                  conf/container-start backup "/backups/`date -u +%Y%m%dT%H%M%SZ`.backup"
                  find /backups -maxdepth 1 -name '*.backup' -mtime +13 -delete
              env:
                - name: MEMDI_URL
                  value: http://memdi-client:3001
                # A user with the role operator is enough.
                - name: MEMDI_USER
                  value: admin
                - name: MEMDI_SECRET
                  valueFrom:
                    secretKeyRef:
                      name: memdi-admin
                      key: secret
              resources:
                limits:
                  memory: 512Mi
              volumeMounts:
                - name: backups
                  mountPath: /backups
          volumes:
            - name: backups
              persistentVolumeClaim:
                claimName: memdi-backups
