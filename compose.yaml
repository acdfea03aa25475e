# Three replicas on one machine: docker compose up --build --wait
#
# The first start makes the user admin. Its secret:
#
#   SECRET=$(docker compose exec memdi-1 cat /access/admin-secret)
#   curl -u admin:$SECRET localhost:3001/status
#   REDISCLI_AUTH=$SECRET redis-cli -p 6381 set greeting hello
#   grpcurl -plaintext -H "authorization: Bearer $SECRET" localhost:7381 list
#
# The variables *_ADVERTISE give Sentinel and cluster clients the ports on this machine. If your clients are
# containers in the same network, remove them: clients get memdi-1:6379 and so on then.

name: memdi

x-memdi: &memdi
  image: memdi
  restart: unless-stopped
  # Time to hand over what this node leads.
  stop_grace_period: 30s

x-environment: &environment
  MEMDI_SEED_1: memdi-1:25521
  MEMDI_SEED_2: memdi-2:25521
  MEMDI_SEED_3: memdi-3:25521
  MEMDI_SENTINEL: "on"
  # All nodes have the same users, and prove to each other the secret in /access/cluster-secret.
  MEMDI_USERS_FILE: /access/users.conf
  # If 0.6.0 has used the volumes, run docker compose stop, and remove the # below before the next start.
  #MEMDI_CLUSTER_AUTHENTICATION: "on"
  # Each of the three may take a quarter of the machine's memory for its heap. Where a container has the
  # machine to itself, it takes 70 % or more.
  JDK_JAVA_OPTIONS: -XX:MaxRAMPercentage=25

services:
  # Builds the image for all: Docker can't store one image three times at once.
  memdi-1:
    <<: *memdi
    build: .
    hostname: memdi-1
    environment:
      <<: *environment
      MEMDI_NODE_NAME: memdi-1
      MEMDI_RESP_ADVERTISE: "127.0.0.1:6381"
      MEMDI_SENTINEL_ADVERTISE: "127.0.0.1:26381"
    ports: ["127.0.0.1:3001:3001", "127.0.0.1:6381:6379", "127.0.0.1:26381:26379", "127.0.0.1:7381:50051"]
    volumes: ["data-1:/data", "access:/access"]

  memdi-2:
    <<: *memdi
    pull_policy: never
    hostname: memdi-2
    environment:
      <<: *environment
      MEMDI_NODE_NAME: memdi-2
      MEMDI_RESP_ADVERTISE: "127.0.0.1:6382"
      MEMDI_SENTINEL_ADVERTISE: "127.0.0.1:26382"
    ports: ["127.0.0.1:3002:3001", "127.0.0.1:6382:6379", "127.0.0.1:26382:26379", "127.0.0.1:7382:50051"]
    volumes: ["data-2:/data", "access:/access"]

  memdi-3:
    <<: *memdi
    pull_policy: never
    hostname: memdi-3
    environment:
      <<: *environment
      MEMDI_NODE_NAME: memdi-3
      MEMDI_RESP_ADVERTISE: "127.0.0.1:6383"
      MEMDI_SENTINEL_ADVERTISE: "127.0.0.1:26383"
    ports: ["127.0.0.1:3003:3001", "127.0.0.1:6383:6379", "127.0.0.1:26383:26379", "127.0.0.1:7383:50051"]
    volumes: ["data-3:/data", "access:/access"]

volumes:
  access:
  data-1:
  data-2:
  data-3:
