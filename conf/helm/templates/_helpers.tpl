{{- define "memdi.scheme" }}{{ if .Values.tls.secretName }}https{{ else }}http{{ end }}{{ end }}

{{- define "memdi.adminSecret" }}{{ .Values.users.adminSecretName | default (print .Release.Name "-admin") }}{{ end }}

{{- /* What all pods share. With memdi.container, it meets the Pod Security level "restricted". */}}
{{- define "memdi.pod" -}}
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
{{- range $key := list "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}
{{- with get $.Values $key }}
{{ dict $key . | toYaml }}
{{- end }}
{{- end }}
{{- end }}

{{- define "memdi.container" -}}
image: {{ .Values.image | quote }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: ["ALL"]
{{- end }}

{{- /* The variables of a memdi command. Takes the root, the host to ask, the user, and the name of its Secret. */}}
{{- define "memdi.signIn" -}}
{{- $root := index . 0 -}}
- name: MEMDI_URL
  value: {{ include "memdi.scheme" $root }}://{{ index . 1 }}:3001
- name: MEMDI_USER
  value: {{ index . 2 | quote }}
- name: MEMDI_SECRET
  valueFrom:
    secretKeyRef:
      name: {{ index . 3 | default (include "memdi.adminSecret" $root) | quote }}
      key: secret
{{- if $root.Values.tls.secretName }}
- name: MEMDI_CA_FILE
  value: /etc/memdi/tls/ca.crt
{{- end }}
{{- end }}

{{- define "memdi.mounts" -}}
- name: tmp
  mountPath: /tmp
{{- if .Values.tls.secretName }}
- name: tls
  mountPath: /etc/memdi/tls
  readOnly: true
{{- end }}
{{- end }}

{{- /* A client gets only the CA: the key would let it join the cluster. */}}
{{- define "memdi.clientVolumes" -}}
- name: tmp
  emptyDir: {}
{{- with .Values.tls.secretName }}
- name: tls
  secret:
    secretName: {{ quote . }}
    items:
      - key: ca.crt
        path: ca.crt
{{- end }}
{{- end }}

{{- define "memdi.claim" -}}
accessModes: ["ReadWriteOnce"]
{{- with .className }}
storageClassName: {{ quote . }}
{{- end }}
resources:
  requests:
    storage: {{ .size }}
{{- end }}

{{- /* What the nodes set on top of the image's configuration. */}}
{{- define "memdi.config" }}
{{- if .Values.tls.secretName }}
memdi.tls {
  cert-file = "/etc/memdi/tls/tls.crt"
  key-file = "/etc/memdi/tls/tls.key"
  ca-file = "/etc/memdi/tls/ca.crt"
}
{{- end }}
{{- with .Values.config }}
{{ . }}
{{- end }}
{{- end }}

{{- define "memdi.probe" -}}
port: http
{{- if .Values.tls.secretName }}
scheme: HTTPS
{{- end }}
{{- end }}
