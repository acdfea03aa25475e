{{- include "memdi.defaults" . }}
{{- if .Values.backup.enabled }}
{{- $name := include "memdi.name" . }}
{{- $backup := .Values.backup }}
{{- if not $backup.target -}}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}-backups
  annotations:
    helm.sh/resource-policy: keep
    # Argo CD ignores the line above when it prunes.
    argocd.argoproj.io/sync-options: Prune=false
spec:
  {{- include "memdi.claim" $backup.storage | nindent 2 }}
---
{{ end -}}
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
        {{- with $backup.podAnnotations }}
        metadata:
          annotations:
            {{- toYaml . | nindent 12 }}
        {{- end }}
        spec:
          restartPolicy: Never
          {{- include "memdi.pod" . | nindent 10 }}
          {{- with $backup.affinity }}
          affinity:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- with $backup.serviceAccountName }}
          serviceAccountName: {{ quote . }}
          {{- end }}
          containers:
            - name: backup
              {{- include "memdi.container" . | nindent 14 }}
              command:
                - sh
                - -ec
                {{- if $backup.target }}
                - conf/container-start backup "$0/`date -u +%Y%m%dT%H%M%SZ`.backup"
                - {{ trimSuffix "/" $backup.target | quote }}
              envFrom:
                - secretRef:
                    name: {{ $backup.envSecretName | default (print $name "-backup") | quote }}
                {{- else }}
                # Old files are deleted only after a complete backup.
                - |
                  conf/container-start backup "/backups/`date -u +%Y%m%dT%H%M%SZ`.backup"
                  find /backups -maxdepth 1 \( -name '*.backup' -o -name '*.partial' \) -mtime +{{ sub $backup.keepDays 1 }} -delete
                {{- end }}
              env:
                {{- include "memdi.clientEnv" (list . $backup) | nindent 16 }}
              resources:
                {{- toYaml $backup.resources | nindent 16 }}
              volumeMounts:
                {{- if not $backup.target }}
                - name: backups
                  mountPath: /backups
                {{- end }}
                {{- include "memdi.clientMounts" (list . $backup) | nindent 16 }}
          volumes:
            {{- if not $backup.target }}
            - name: backups
              persistentVolumeClaim:
                claimName: {{ $name }}-backups
            {{- end }}
            {{- include "memdi.clientVolumes" (list . $backup) | nindent 12 }}
{{- end }}
