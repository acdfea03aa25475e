{{- include "memdi.defaults" . }}
{{- if .Values.monitoring.enabled }}
{{- $name := include "memdi.name" . }}
{{- $labels := toJson .Values.monitoring.labels -}}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  labels: {{ $labels }}
spec:
  selector:
    matchLabels:
      app: {{ $name }}
  podMetricsEndpoints:
    - port: http
      scheme: {{ include "memdi.scheme" . }}
      authorization:
        credentials:
          name: {{ .Values.monitoring.secretName | default (print $name "-monitor") | quote }}
          key: secret
      {{- with .Values.tls.secretName }}
      tlsConfig:
        # Prometheus connects to the pod's IP address, which no certificate has.
        serverName: memdi-node
        ca:
          secret:
            name: {{ quote . }}
            key: ca.crt
      {{- end }}
      relabelings:
        # The alerts and the dashboard expect this job.
        - targetLabel: job
          replacement: memdi
        # A pod keeps its name, but not its address.
        - targetLabel: instance
          sourceLabels: [__meta_kubernetes_pod_name]
{{- range $job := list "archive" "standby" }}
{{- if (get $.Values $job).enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}-{{ $job }}
  labels: {{ $labels }}
spec:
  selector:
    matchLabels:
      app: {{ $name }}-{{ $job }}
  podMetricsEndpoints:
    - port: metrics
      relabelings:
        - targetLabel: job
          replacement: memdi-{{ $job }}
{{- end }}
{{- end }}
{{- if .Values.monitoring.alerts }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  labels: {{ $labels }}
spec:
  {{- .Files.Get "prometheus-alerts.yml" | nindent 2 }}
{{- if or .Values.archive.enabled .Values.standby.enabled .Values.backup.enabled }}
{{- $namespace := printf "namespace=%q" .Release.Namespace }}
---
# These alerts hold only where the archiver, the standby or the backup job is meant to run.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}-backups
  labels: {{ $labels }}
spec:
  groups:
    - name: memdi-backups
      rules:
        {{- if .Values.archive.enabled }}
        # A pod without an address is no target, so MemdiArchiverDown has no series.
        - alert: MemdiArchiverMissing
          expr: absent(up{job="memdi-archive", {{ $namespace }}, pod=~"{{ $name }}-archive-.+"})
          for: 5m
          labels: { severity: critical }
          annotations:
            summary: "{{ $name }}-archive has no running pod; new writes have no backup"
        {{- end }}
        {{- if .Values.standby.enabled }}
        - alert: MemdiStandbyMissing
          expr: absent(up{job="memdi-standby", {{ $namespace }}, pod=~"{{ $name }}-standby-.+"})
          for: 5m
          labels: { severity: critical }
          annotations:
            summary: "{{ $name }}-standby has no running pod; the standby gets no new writes"
        {{- end }}
        {{- if .Values.backup.enabled }}
        {{- $job := printf "{%s, cronjob=\"%s-backup\"}" $namespace $name }}
        # Needs kube-state-metrics. It also fires for a job whose pod never starts, and before the first success.
        - alert: MemdiBackupFailed
          expr: >-
            kube_cronjob_status_last_schedule_time{{ $job }} < time() - 3600
            unless kube_cronjob_status_last_successful_time{{ $job }} >= kube_cronjob_status_last_schedule_time
          for: 5m
          labels: { severity: critical }
          annotations:
            summary: "The last job of {{ $name }}-backup has not succeeded within an hour; read its log"
        {{- end }}
{{- end }}
{{- end }}
{{- end }}
