{{- include "memdi.defaults" . }}
{{- $name := include "memdi.name" . }}
{{- $config := include "memdi.config" . }}
{{- if not (regexMatch "^[a-z]([-a-z0-9]{0,43}[a-z0-9])?$" $name) }}
{{- fail "the release or fullnameOverride names Services and pods: use at most 45 letters, digits and hyphens, and begin with a letter" }}
{{- end }}
{{- if not (kindIs "string" (fromYaml (print "name: " $name)).name) }}
{{- fail (printf "YAML does not read %s as text: choose another name for the release, or set fullnameOverride" $name) }}
{{- end -}}
# Any two nodes may hold the majority of a shard, so only one may be away.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
spec:
  maxUnavailable: 1
  # A pod that is not ready may still vote. It is evicted only while all others are ready.
  unhealthyPodEvictionPolicy: IfHealthyBudget
  selector:
    matchLabels:
      app: {{ $name }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
spec:
  serviceName: {{ $name }}
  replicas: {{ .Values.replicas }}
  # The first node is not ready until the others are up, so all must start together.
  podManagementPolicy: Parallel
  # Makes the controller try a refused update again soon after a pod has become ready. It would else back off
  # for minutes.
  minReadySeconds: 2
  selector:
    matchLabels:
      app: {{ $name }}
  template:
    metadata:
      labels:
        app: {{ $name }}
      {{- if or $config .Values.podAnnotations }}
      annotations:
      {{- end }}
      {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- if $config }}
        # Not a ConfigMap, whose change would reach all pods at once. A wrong setting stops only the first.
        memdi.dev/config: |
          include required(file("conf/container.conf"))
          {{- $config | trim | nindent 10 }}
      {{- end }}
    spec:
      # Time to transfer the node's leaderships.
      terminationGracePeriodSeconds: 45
      {{- include "memdi.pod" . | nindent 6 }}
      {{- with .Values.affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: {{ ternary "DoNotSchedule" "ScheduleAnyway" .Values.zones.required }}
          labelSelector:
            matchLabels:
              app: {{ $name }}
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: {{ $name }}
      containers:
        - name: memdi
          {{- include "memdi.container" . | nindent 10 }}
          {{- if $config }}
          args: ["node", "--config", "/etc/memdi/config/memdi.conf"]
          {{- end }}
          env:
            - name: MEMDI_NODE_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            {{- if .Values.users.fileSecretName }}
            - name: MEMDI_USERS_FILE
              value: /etc/memdi/users/users.conf
            - name: MEMDI_CREATE_ADMIN
              value: "off"
            # The directory of that file is read-only.
            - name: MEMDI_CLUSTER_SECRET_FILE
              value: /data/access/cluster-secret
            {{- end }}
            - name: MEMDI_ADMIN_SECRET
              valueFrom:
                secretKeyRef:
                  name: {{ include "memdi.adminSecret" . | quote }}
                  key: secret
            # Without this Secret, a node derives the cluster's secret from that of admin, at its first start.
            - name: MEMDI_CLUSTER_SECRET
              valueFrom:
                secretKeyRef:
                  name: {{ .Values.cluster.secretName | default (print $name "-cluster") | quote }}
                  key: secret
                  optional: {{ empty .Values.cluster.secretName }}
            {{- $authentication := toString .Values.cluster.authentication }}
            {{- if ne $authentication "auto" }}
            - name: MEMDI_CLUSTER_AUTHENTICATION
              value: {{ has $authentication (list "on" "true") | ternary "on" "off" | quote }}
            {{- end }}
            # Other pods cannot resolve the pod's plain name (its HOSTNAME).
            - name: MEMDI_CLUSTER_HOST
              value: $(MEMDI_NODE_NAME).{{ $name }}
            - name: MEMDI_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            # Sentinel and cluster clients connect to each node by this name, also from other namespaces.
            - name: MEMDI_RESP_ADVERTISE
              value: $(MEMDI_NODE_NAME).{{ $name }}.$(MEMDI_NAMESPACE).svc:6379
            - name: MEMDI_SENTINEL
              value: {{ ternary "on" "off" .Values.sentinel.enabled | quote }}
            - name: MEMDI_RESP_REPLICA
              value: {{ include "memdi.replicaPort" . | default "off" | quote }}
            {{- range until 3 }}
            - name: MEMDI_SEED_{{ add1 . }}
              value: {{ $name }}-{{ . }}.{{ $name }}:25521
            {{- end }}
            # From 1.35 on, Kubernetes copies this label from the pod's machine. Without it, the zone is empty.
            - name: MEMDI_ZONE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['topology.kubernetes.io/zone']
            # For memdi's commands in "kubectl exec".
            {{- include "memdi.signIn" (list . "$(MEMDI_CLUSTER_HOST)" "admin" "") | nindent 12 }}
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - name: http
              containerPort: 3001
            - name: redis
              containerPort: 6379
            {{- if .Values.sentinel.enabled }}
            - name: sentinel
              containerPort: 26379
            {{- end }}
            {{- if include "memdi.replicaPort" . }}
            - name: redis-replica
              containerPort: 6380
            {{- end }}
            - name: grpc
              containerPort: 50051
            - name: cluster
              containerPort: 25521
          # A new pod counts as ready only when it has caught up with every shard. So an update or a drain does
          # not stop the next pod too early. That may take long, and a restart would not help: the limit is a day.
          startupProbe:
            httpGet:
              path: /health/ready?ignore=majority-lost
              {{- include "memdi.probe" . | nindent 14 }}
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 17280
          # From then on, it gets clients while it can serve any shard. A shard without a leader has none on any
          # pod, so the strict check would take all pods from all clients.
          readinessProbe:
            httpGet:
              path: /health/serving
              {{- include "memdi.probe" . | nindent 14 }}
            periodSeconds: 5
            timeoutSeconds: 3
          # Restarts a process that hangs. The generous limits spare one that is only busy.
          livenessProbe:
            httpGet:
              path: /health/live
              {{- include "memdi.probe" . | nindent 14 }}
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          lifecycle:
            preStop:
              exec:
                # Gives Kubernetes time to stop sending clients here before the node refuses connections.
                command: ["sleep", "5"]
          # The heap takes most of the limit. With RocksDB, set 3Gi.
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - name: data
              mountPath: /data
            {{- include "memdi.mounts" . | nindent 12 }}
            {{- if $config }}
            - name: config
              mountPath: /etc/memdi/config
            {{- end }}
            {{- if .Values.users.fileSecretName }}
            - name: users
              mountPath: /etc/memdi/users
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        {{- with .Values.tls.secretName }}
        - name: tls
          secret:
            secretName: {{ quote . }}
        {{- end }}
        {{- if $config }}
        - name: config
          downwardAPI:
            items:
              - path: memdi.conf
                fieldRef:
                  fieldPath: metadata.annotations['memdi.dev/config']
        {{- end }}
        {{- with .Values.users.fileSecretName }}
        - name: users
          secret:
            secretName: {{ quote . }}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        {{- include "memdi.claim" .Values.storage | nindent 8 }}
