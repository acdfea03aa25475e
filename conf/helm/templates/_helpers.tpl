{{- /*
Helm removes a key without a value, and "--reuse-values" lacks the keys of a newer chart. Each template first
restores their defaults from defaults.yaml, a copy of values.yaml.
*/}}
{{- define "memdi.defaults" }}{{ include "memdi.fill" (list .Values (.Files.Get "defaults.yaml" | fromYaml)) }}{{ end }}

{{- define "memdi.fill" }}
{{- $values := index . 0 }}
{{- range $key, $default := index . 1 }}
{{- if kindIs "invalid" (index $values $key) }}
{{- $_ := set $values $key $default }}
{{- /* A request without a value means that there is none. */}}
{{- else if and (kindIs "map" $default) (ne $key "resources") }}
{{- include "memdi.fill" (list (index $values $key) $default) }}
{{- end }}
{{- end }}
{{- end }}

{{- define "memdi.name" }}{{ .Values.fullnameOverride | default .Release.Name }}{{ end }}

{{- /* "on", or empty. Clients that get addresses of the user's own choice could not reach the port at the default one. */}}
{{- define "memdi.replicaPort" }}
{{- $own := print .Values.config (toYaml .Values.env) | lower }}
{{- if and .Values.replicaPort.enabled (or (not (contains "advertise" $own)) (regexMatch "resp[-_]replica" $own)) }}on{{ end }}
{{- end }}

{{- define "memdi.scheme" }}{{ if .Values.tls.secretName }}https{{ else }}http{{ end }}{{ end }}

{{- define "memdi.adminSecret" }}{{ .Values.users.adminSecretName | default (print (include "memdi.name" .) "-admin") }}{{ end }}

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

{{- /* The next three take the root, and the values of the archive, the standby or the backups. */}}
{{- define "memdi.clientEnv" }}
{{- $root := index . 0 }}
{{- $own := index . 1 -}}
# An operator can make archives and backups, but without the users. A standby needs an admin.
{{ include "memdi.signIn" (list $root (print (include "memdi.name" $root) "-client") $own.user $own.secretName) }}
{{- if $own.s3CaSecretName }}
- name: AWS_CA_BUNDLE
  value: /etc/memdi/s3/ca.crt
{{- end }}
{{- end }}

{{- define "memdi.clientMounts" }}
{{- $own := index . 1 }}
{{- include "memdi.mounts" (index . 0) }}
{{- if $own.s3CaSecretName }}
- name: s3-ca
  mountPath: /etc/memdi/s3
  readOnly: true
{{- end }}
{{- with $own.extraVolumeMounts }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- define "memdi.clientVolumes" }}
{{- $own := index . 1 -}}
- name: tmp
  emptyDir: {}
{{- /* A client gets only the CA: the key would let it join the cluster. */}}
{{- range $volume, $secret := dict "tls" (index . 0).Values.tls.secretName "s3-ca" $own.s3CaSecretName }}
{{- if $secret }}
- name: {{ $volume }}
  secret:
    secretName: {{ quote $secret }}
    items:
      - key: ca.crt
        path: ca.crt
{{- end }}
{{- end }}
{{- with $own.extraVolumes }}
{{ toYaml . }}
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
