# Three nodes in Kubernetes, each on its own machine if possible:
#
#   docker build -t REGISTRY/memdi . && docker push REGISTRY/memdi     (then set "image" below)
#   kubectl create secret generic memdi-admin --from-literal=secret="$(openssl rand -hex 32)"
#   kubectl apply -f conf/kubernetes.yaml
#   kubectl rollout status statefulset/memdi
#
# Clients in the cluster use http://memdi-client:3001, or memdi-client:6379 for the Redis protocol. They sign in
# as the user admin with that secret. Pods start when the secret is there.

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
# For clients: connects to any node that is ready.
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
---
# Nodes trust whoever reaches their other ports, so only pods of memdi may. This needs a network plugin that
# enforces policies, such as Calico or Cilium. Otherwise, encrypt: see docs/tls.md.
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
---
# Two of the three nodes must be up at any time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: memdi
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: memdi
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: memdi
spec:
  serviceName: memdi
  replicas: 3
  # The first node is not ready until the others are up, so all must start together. Updates still replace
  # one pod after the other.
  podManagementPolicy: Parallel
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
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        # The volume belongs to memdi's user.
        fsGroup: 10001
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: memdi
      containers:
        - name: memdi
          image: memdi
          env:
            - name: MEMDI_NODE_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: MEMDI_ADMIN_SECRET
              valueFrom:
                secretKeyRef:
                  name: memdi-admin
                  key: secret
            # Other pods cannot resolve the pod's plain name (its HOSTNAME).
            - name: MEMDI_CLUSTER_HOST
              value: $(MEMDI_NODE_NAME).memdi
            - name: MEMDI_SEED_1
              value: memdi-0.memdi:25521
            - name: MEMDI_SEED_2
              value: memdi-1.memdi:25521
            - name: MEMDI_SEED_3
              value: memdi-2.memdi:25521
          ports:
            - name: http
              containerPort: 3001
            - name: redis
              containerPort: 6379
            - name: cluster
              containerPort: 25521
          readinessProbe:
            httpGet:
              path: /health/ready
              port: http
            periodSeconds: 5
            timeoutSeconds: 3
          # Restarts a process that hangs. The generous limits spare one that is only busy.
          livenessProbe:
            httpGet:
              path: /health/live
              port: http
            initialDelaySeconds: 60
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          lifecycle:
            preStop:
              exec:
                # Gives Kubernetes time to stop sending clients here before the node refuses connections.
                command: ["sleep", "5"]
          resources:
            # The heap takes 70 % of the limit. memdi needs about 200 MB more.
            requests:
              cpu: "1"
              memory: 2Gi
            limits:
              memory: 2Gi
          volumeMounts:
            - name: data
              mountPath: /data
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: ["ReadWriteOnce"]
        resources:
          requests:
            storage: 20Gi
