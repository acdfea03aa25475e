# Three nodes in Kubernetes. docs/kubernetes.md says how to update and scale them.
#
#   docker build -t REGISTRY/memdi . && docker push REGISTRY/memdi     (then set "image" below)
#   kubectl create secret generic memdi-admin \
#     --from-literal=secret="mdi_$(openssl rand -base64 32 | tr '+/' '-_' | tr -d =)"
#   kubectl apply -f conf/kubernetes.yaml
#   kubectl rollout status statefulset/memdi
#
# Clients in the cluster use http://memdi-client:3001, memdi-client:6379 for the Redis protocol, or
# memdi-client:50051 for gRPC. They authenticate as the user admin with that secret. Sentinel clients ask
# memdi-client:26379 for the master mymaster.
#
# Rendered from the chart in conf/helm by src/packaging/render-manifests.
---
# Only memdi's pods may connect to the ports between nodes. This needs a network plugin that enforces
# policies, such as Calico or Cilium.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: memdi
spec:
  podSelector:
    matchLabels:
      app: memdi
  policyTypes: ["Ingress"]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app: memdi
    - ports:
        - port: 3001
        - port: 6379
        - port: 26379
        - port: 6380
        - port: 50051
---
# Any two nodes may hold the majority of a shard, so only one may be away.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: memdi
spec:
  maxUnavailable: 1
  # A pod that is not ready may still vote. It is evicted only while all others are ready.
  unhealthyPodEvictionPolicy: IfHealthyBudget
  selector:
    matchLabels:
      app: memdi
---
# Gives each pod a host name (memdi-0.memdi and so on), so that the nodes find each other.
apiVersion: v1
kind: Service
metadata:
  name: memdi
spec:
  clusterIP: None
  # Nodes need these names to find each other, and are not ready before that.
  publishNotReadyAddresses: true
  selector:
    app: memdi
  ports:
    - name: cluster
      port: 25521
---
# For clients: connects to any node that serves.
apiVersion: v1
kind: Service
metadata:
  name: memdi-client
spec:
  selector:
    app: memdi
  ports:
    - name: http
      port: 3001
    - name: redis
      port: 6379
    - name: sentinel
      port: 26379
    - name: redis-replica
      port: 6380
    - name: grpc
      port: 50051
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: memdi
spec:
  serviceName: memdi
  replicas: 3
  # The first node is not ready until the others are up, so all must start together.
  podManagementPolicy: Parallel
  # Makes the controller try a refused update again soon after a pod has become ready. It would else back off
  # for minutes.
  minReadySeconds: 2
  selector:
    matchLabels:
      app: memdi
  template:
    metadata:
      labels:
        app: memdi
    spec:
      # Time to transfer the node's leaderships.
      terminationGracePeriodSeconds: 45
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
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: memdi
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: memdi
      containers:
        - name: memdi
          image: "memdi"
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: ["ALL"]
          env:
            - name: MEMDI_NODE_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: MEMDI_ADMIN_SECRET
              valueFrom:
                secretKeyRef:
                  name: "memdi-admin"
                  key: secret
            # Without this Secret, a node derives the cluster's secret from that of admin, at its first start.
            - name: MEMDI_CLUSTER_SECRET
              valueFrom:
                secretKeyRef:
                  name: "memdi-cluster"
                  key: secret
                  optional: true
            # Other pods cannot resolve the pod's plain name (its HOSTNAME).
            - name: MEMDI_CLUSTER_HOST
              value: $(MEMDI_NODE_NAME).memdi
            - name: MEMDI_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            # Sentinel and cluster clients connect to each node by this name, also from other namespaces.
            - name: MEMDI_RESP_ADVERTISE
              value: $(MEMDI_NODE_NAME).memdi.$(MEMDI_NAMESPACE).svc:6379
            - name: MEMDI_SENTINEL
              value: "on"
            - name: MEMDI_RESP_REPLICA
              value: "on"
            - name: MEMDI_SEED_1
              value: memdi-0.memdi:25521
            - name: MEMDI_SEED_2
              value: memdi-1.memdi:25521
            - name: MEMDI_SEED_3
              value: memdi-2.memdi:25521
            # From 1.35 on, Kubernetes copies this label from the pod's machine. Without it, the zone is empty.
            - name: MEMDI_ZONE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['topology.kubernetes.io/zone']
            # For memdi's commands in "kubectl exec".
            - name: MEMDI_URL
              value: http://$(MEMDI_CLUSTER_HOST):3001
            - name: MEMDI_USER
              value: "admin"
            - name: MEMDI_SECRET
              valueFrom:
                secretKeyRef:
                  name: "memdi-admin"
                  key: secret
          ports:
            - name: http
              containerPort: 3001
            - name: redis
              containerPort: 6379
            - name: sentinel
              containerPort: 26379
            - name: redis-replica
              containerPort: 6380
            - name: grpc
              containerPort: 50051
            - name: cluster
              containerPort: 25521
          # A new pod counts as ready only when it has caught up with every shard. So an update or a drain does
          # not stop the next pod too early. That may take long, and a restart would not help: the limit is a day.
          startupProbe:
            httpGet:
              path: /health/ready?ignore=majority-lost
              port: http
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 17280
          # From then on, it gets clients while it can serve any shard. A shard without a leader has none on any
          # pod, so the strict check would take all pods from all clients.
          readinessProbe:
            httpGet:
              path: /health/serving
              port: http
            periodSeconds: 5
            timeoutSeconds: 3
          # Restarts a process that hangs. The generous limits spare one that is only busy.
          livenessProbe:
            httpGet:
              path: /health/live
              port: http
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
            limits:
              memory: 2Gi
            requests:
              cpu: "1"
          volumeMounts:
            - name: data
              mountPath: /data
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: ["ReadWriteOnce"]
        resources:
          requests:
            storage: 20Gi
---
# An update stops a pod only while all others are ready.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: memdi-update
  labels:
    memdi.dev/guard: memdi
spec:
  paramKind:
    apiVersion: v1
    kind: Pod
  matchConstraints:
    objectSelector:
      matchLabels:
        app: memdi
    resourceRules:
      - apiGroups: [""]
        apiVersions: ["v1"]
        resources: ["pods"]
        operations: ["DELETE"]
  matchConditions:
    - name: by-the-controller
      expression: request.userInfo.username == 'system:serviceaccount:kube-system:statefulset-controller'
    - name: not-drained
      expression: oldObject.metadata.labels[?'memdi.dev/drained'].orValue('') != 'true'
    - name: running
      expression: oldObject.status.?containerStatuses.orValue([]).exists(c, c.name == 'memdi' && has(c.state.running))
  validations:
    - expression: >-
        params.metadata.name == oldObject.metadata.name
        || params.metadata.labels[?'memdi.dev/drained'].orValue('') == 'true'
        || !has(params.metadata.deletionTimestamp)
        && params.status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True')
      messageExpression: >-
        'the update waits until ' + params.metadata.name + ' is ready. If that pod needs the update, delete it'
---
# The first rule can't see a pod that is missing, or was created a moment ago. The budget counts it, but lags.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: memdi-budget
  labels:
    memdi.dev/guard: memdi
  annotations:
    # Once no binding needs the budgets, an API server stops watching them until it restarts.
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false
spec:
  paramKind:
    apiVersion: policy/v1
    kind: PodDisruptionBudget
  matchConstraints:
    objectSelector:
      matchLabels:
        app: memdi
    resourceRules:
      - apiGroups: [""]
        apiVersions: ["v1"]
        resources: ["pods"]
        operations: ["DELETE"]
  matchConditions:
    - name: by-the-controller
      expression: request.userInfo.username == 'system:serviceaccount:kube-system:statefulset-controller'
    - name: not-drained
      expression: oldObject.metadata.labels[?'memdi.dev/drained'].orValue('') != 'true'
    - name: running
      expression: oldObject.status.?containerStatuses.orValue([]).exists(c, c.name == 'memdi' && has(c.state.running))
  validations:
    - expression: >-
        oldObject.status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True')
        ? params.status.?disruptionsAllowed.orValue(0) > 0
        : params.status.?currentHealthy.orValue(0) >= params.status.?desiredHealthy.orValue(0)
      message: the update waits until all other pods are ready. Delete a pod that needs the update to get ready
---
# Scaling down removes only pods that have been drained.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: memdi-scale
  labels:
    memdi.dev/guard: memdi
spec:
  paramKind:
    apiVersion: v1
    kind: Pod
  matchConstraints:
    resourceRules:
      - apiGroups: ["apps"]
        apiVersions: ["v1"]
        resources: ["statefulsets", "statefulsets/scale"]
        resourceNames: ["memdi"]
        operations: ["UPDATE"]
  variables:
    - name: wanted
      expression: object.?spec.?replicas.orValue(0)
  matchConditions:
    - name: removes-pods
      expression: >-
        object.?spec.?replicas.orValue(0) < oldObject.?spec.?replicas.orValue(0)
        || object.?spec.?ordinals.?start.orValue(0) != oldObject.?spec.?ordinals.?start.orValue(0)
  validations:
    - expression: object.?spec.?ordinals.?start.orValue(0) == oldObject.?spec.?ordinals.?start.orValue(0)
      message: keep ordinals as it is. A change would remove pods without a drain
    - expression: variables.wanted >= 3
      message: memdi needs three pods. To restart all at once, delete the pods
    - expression: >-
        int(params.metadata.name.substring(6)) < variables.wanted
        || params.metadata.labels[?'memdi.dev/drained'].orValue('') == 'true'
      messageExpression: >-
        params.metadata.name + ' may hold replicas. Keep replicas at ' + string(oldObject.spec.replicas)
        + ', or run "memdi drain ' + params.metadata.name + ' --wait" and then "kubectl label pod '
        + params.metadata.name + ' memdi.dev/drained=true"'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: memdi-update
  labels:
    memdi.dev/guard: memdi
spec:
  policyName: memdi-update
  validationActions: ["Deny"]
  paramRef:
    selector:
      matchLabels:
        app: memdi
      matchExpressions:
        - key: statefulset.kubernetes.io/pod-name
          operator: Exists
    # "Deny" would also refuse the deletions of an uninstall.
    parameterNotFoundAction: Allow
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: memdi-budget
  labels:
    memdi.dev/guard: memdi
  annotations:
    # Once no binding needs the budgets, an API server stops watching them until it restarts.
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false
spec:
  policyName: memdi-budget
  validationActions: ["Deny"]
  paramRef:
    name: memdi
    # "Deny" would also refuse the deletions of an uninstall.
    parameterNotFoundAction: Allow
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: memdi-scale
  labels:
    memdi.dev/guard: memdi
spec:
  policyName: memdi-scale
  validationActions: ["Deny"]
  paramRef:
    selector:
      matchLabels:
        app: memdi
      matchExpressions:
        - key: statefulset.kubernetes.io/pod-name
          operator: Exists
    # "Deny" would also refuse the deletions of an uninstall.
    parameterNotFoundAction: Allow
