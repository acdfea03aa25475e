# A continuous backup of the cluster of kubernetes.yaml: see docs/archive.md. Set "image" as there,
# and your bucket. Then:
#
#   kubectl create secret generic memdi-archive --from-literal=AWS_REGION=… \
#     --from-literal=AWS_ACCESS_KEY_ID=… --from-literal=AWS_SECRET_ACCESS_KEY=…
#   kubectl apply -f conf/kubernetes-archive.yaml
#
# Rendered from the chart in conf/helm by src/packaging/render-manifests.
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: memdi-archive
spec:
  # A target takes only one archiver, also during an update.
  replicas: 1
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app: memdi-archive
  template:
    metadata:
      labels:
        app: memdi-archive
    spec:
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
      containers:
        - name: archive
          image: "memdi"
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: ["ALL"]
          command: ["conf/container-start", "archive", "s3://backups/shop", "--metrics", "0.0.0.0:9381"]
          ports:
            # Scrape it as the job memdi-archive.
            - name: metrics
              containerPort: 9381
          envFrom:
            - secretRef:
                name: "memdi-archive"
          env:
            # An operator can make archives and backups, but without the users. A standby needs an admin.
            - name: MEMDI_URL
              value: http://memdi-client:3001
            - name: MEMDI_USER
              value: "admin"
            - name: MEMDI_SECRET
              valueFrom:
                secretKeyRef:
                  name: "memdi-admin"
                  key: secret
            # Holds up to 1 GiB for each keyspace while the bucket is down, and the copy of a leaderless keyspace.
            - name: TMPDIR
              value: /tmp
          resources:
            limits:
              memory: 1536Mi
            requests:
              cpu: 250m
          volumeMounts:
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: tmp
          emptyDir: {}
