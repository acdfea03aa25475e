{{- include "memdi.defaults" . }}
{{- $name := include "memdi.name" . -}}
# Gives each pod a host name ({{ $name }}-0.{{ $name }} and so on), so that the nodes find each other.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
spec:
  clusterIP: None
  # Nodes need these names to find each other, and are not ready before that.
  publishNotReadyAddresses: true
  selector:
    app: {{ $name }}
  ports:
    - name: cluster
      port: 25521
---
# For clients: connects to any node that serves.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-client
spec:
  selector:
    app: {{ $name }}
  ports:
    - name: http
      port: 3001
    - name: redis
      port: 6379
    {{- if .Values.sentinel.enabled }}
    - name: sentinel
      port: 26379
    {{- end }}
    {{- if include "memdi.replicaPort" . }}
    - name: redis-replica
      port: 6380
    {{- end }}
    - name: grpc
      port: 50051
{{- if .Values.networkPolicy.enabled }}
---
# Only memdi's pods may connect to the ports between nodes. This needs a network plugin that enforces
# policies, such as Calico or Cilium.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
spec:
  podSelector:
    matchLabels:
      app: {{ $name }}
  policyTypes: ["Ingress"]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app: {{ $name }}
    - ports:
        - port: 3001
        - port: 6379
        {{- if .Values.sentinel.enabled }}
        - port: 26379
        {{- end }}
        {{- if include "memdi.replicaPort" . }}
        - port: 6380
        {{- end }}
        - port: 50051
{{- end }}
{{- with .Values.tls.issuerRef }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}
spec:
  secretName: {{ quote $.Values.tls.secretName }}
  issuerRef:
    {{- toYaml . | nindent 4 }}
  commonName: memdi-node
  usages: ["digital signature", "key encipherment", "server auth", "client auth"]
  dnsNames:
    - memdi-node
    - "*.{{ $name }}"
    - "*.{{ $name }}.{{ $.Release.Namespace }}.svc"
    - {{ $name }}-client
    - {{ $name }}-client.{{ $.Release.Namespace }}
    - {{ $name }}-client.{{ $.Release.Namespace }}.svc
    {{- range $.Values.tls.dnsNames }}
    - {{ quote . }}
    {{- end }}
{{- end }}
