# A daily backup of the cluster of kubernetes.yaml. Set "image" as there, and then:
#
#   kubectl apply -f conf/kubernetes-backup.yaml
#
# Rendered from the chart in conf/helm by src/packaging/render-manifests.
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: memdi-backups
  annotations:
    helm.sh/resource-policy: keep
    # Argo CD ignores the line above when it prunes.
    argocd.argoproj.io/sync-options: Prune=false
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
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            # Volumes belong to memdi's user.
            fsGroup: 10001
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: backup
              image: "memdi"
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop: ["ALL"]
              command:
                - sh
                - -ec
                # Old files are deleted only after a complete backup.
                - |
                  conf/container-start backup "/backups/`date -u +%Y%m%dT%H%M%SZ`.backup"
                  find /backups -maxdepth 1 \( -name '*.backup' -o -name '*.partial' \) -mtime +13 -delete
              env:
                # An operator can make archives and backups, but without the users. A standby needs an admin.
                - name: MEMDI_URL
                  value: http://memdi-client:3001
                - name: MEMDI_USER
                  value: "admin"
                - name: MEMDI_SECRET
                  valueFrom:
                    secretKeyRef:
                      name: "memdi-admin"
                      key: secret
              resources:
                limits:
                  memory: 512Mi
              volumeMounts:
                - name: backups
                  mountPath: /backups
                - name: tmp
                  mountPath: /tmp
          volumes:
            - name: backups
              persistentVolumeClaim:
                claimName: memdi-backups
            - name: tmp
              emptyDir: {}
