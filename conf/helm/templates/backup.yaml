{{- if .Values.backup.enabled }}
{{- $name := .Release.Name }}
{{- $backup := .Values.backup -}}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}-backups
  annotations:
    helm.sh/resource-policy: keep
spec:
  {{- include "memdi.claim" $backup.storage | nindent 2 }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}-backup
spec:
  schedule: {{ quote $backup.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      template:
        spec:
          restartPolicy: Never
          {{- include "memdi.pod" . | nindent 10 }}
          containers:
            - name: backup
              {{- include "memdi.container" . | nindent 14 }}
              command:
                - sh
                - -ec
                # Old files are deleted only after a complete backup.
                - |
                  conf/container-start backup "/backups/`date -u +%Y%m%dT%H%M%SZ`.backup"
                  find /backups -maxdepth 1 \( -name '*.backup' -o -name '*.partial' \) -mtime +{{ sub $backup.keepDays 1 }} -delete
              env:
                # A user with the role operator is enough.
                {{- include "memdi.signIn" (list . (print $name "-client") $backup.user $backup.secretName) | nindent 16 }}
              resources:
                {{- toYaml $backup.resources | nindent 16 }}
              volumeMounts:
                - name: backups
                  mountPath: /backups
                {{- include "memdi.mounts" . | nindent 16 }}
          volumes:
            - name: backups
              persistentVolumeClaim:
                claimName: {{ $name }}-backups
            {{- include "memdi.clientVolumes" . | nindent 12 }}
{{- end }}
