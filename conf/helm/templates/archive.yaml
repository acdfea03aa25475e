{{- include "memdi.defaults" . }}
{{- if .Values.archive.enabled }}
{{- $name := print (include "memdi.name" .) "-archive" }}
{{- $archive := .Values.archive -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
spec:
  # A target takes only one archiver, also during an update.
  replicas: 1
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app: {{ $name }}
  template:
    metadata:
      labels:
        app: {{ $name }}
      {{- with $archive.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "memdi.pod" . | nindent 6 }}
      {{- with $archive.affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with $archive.serviceAccountName }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      containers:
        - name: archive
          {{- include "memdi.container" . | nindent 10 }}
          command: ["conf/container-start", "archive", {{ quote $archive.target }}, "--metrics", "0.0.0.0:9381"
            {{- with $archive.keep }}, "--keep", {{ quote . }}{{ end }}
            {{- with $archive.every }}, "--every", {{ quote . }}{{ end }}]
          ports:
            # Scrape it as the job memdi-archive.
            - name: metrics
              containerPort: 9381
          envFrom:
            - secretRef:
                name: {{ $archive.envSecretName | default $name | quote }}
          env:
            {{- include "memdi.clientEnv" (list . $archive) | nindent 12 }}
            # Holds up to 1 GiB for each keyspace while the bucket is down, and the copy of a leaderless keyspace.
            - name: TMPDIR
              value: /tmp
          resources:
            {{- toYaml $archive.resources | nindent 12 }}
          volumeMounts:
            {{- include "memdi.clientMounts" (list . $archive) | nindent 12 }}
      volumes:
        {{- include "memdi.clientVolumes" (list . $archive) | nindent 8 }}
{{- end }}
