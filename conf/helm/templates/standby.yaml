{{- include "memdi.defaults" . }}
{{- if .Values.standby.enabled }}
{{- $name := print (include "memdi.name" .) "-standby" }}
{{- $standby := .Values.standby -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
spec:
  # A cluster takes only one such command, also during an update.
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
      {{- with $standby.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "memdi.pod" . | nindent 6 }}
      {{- with $standby.affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with $standby.serviceAccountName }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      containers:
        - name: standby
          {{- include "memdi.container" . | nindent 10 }}
          # After a promotion the pod idles. Its end would kill a "kubectl exec" that still promotes.
          command: ["sh", "-c", 'trap "exit 143" TERM; { conf/container-start "$@" && sleep infinity; } & wait $!', "sh"]
          args: ["standby", {{ quote $standby.source }}, "--metrics", "0.0.0.0:9382"]
          ports:
            # Scrape it as the job memdi-standby.
            - name: metrics
              containerPort: 9382
          envFrom:
            - secretRef:
                name: {{ $standby.envSecretName | default $name | quote }}
          env:
            {{- include "memdi.clientEnv" (list . $standby) | nindent 12 }}
            # Leaves memory for the command that promotes.
            - name: JDK_JAVA_OPTIONS
              value: -XX:MaxRAMPercentage=50
            - name: TMPDIR
              value: /tmp
          resources:
            {{- toYaml $standby.resources | nindent 12 }}
          volumeMounts:
            {{- include "memdi.clientMounts" (list . $standby) | nindent 12 }}
      volumes:
        {{- include "memdi.clientVolumes" (list . $standby) | nindent 8 }}
{{- end }}
