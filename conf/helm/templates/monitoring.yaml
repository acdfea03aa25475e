{{- if .Values.monitoring.enabled }}
{{- $name := .Release.Name }}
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
{{- if .Values.archive.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}-archive
  labels: {{ $labels }}
spec:
  selector:
    matchLabels:
      app: {{ $name }}-archive
  podMetricsEndpoints:
    - port: metrics
      relabelings:
        - targetLabel: job
          replacement: memdi-archive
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
{{- end }}
{{- end }}
