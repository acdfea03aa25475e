# Alert rules for Prometheus. They expect the job "memdi", as in prometheus.yml.
# Shard 1048576 is the catalog, which clients do not need.
groups:
  - name: memdi
    rules:
      - alert: MemdiNodeDown
        expr: up{job="memdi"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Prometheus cannot read the metrics of {{ $labels.instance }}"
      - alert: MemdiNodeNotReady
        expr: memdi_ready == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is not ready; /health/ready and its log show what it waits for"
      - alert: MemdiNodeSick
        expr: memdi_node_sick == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is sick ({{ $labels.cause }}) and gives way; repair its machine, and stop no other node"
      - alert: MemdiSlowFsyncs
        # No node counts as sick if all disks are equally slow.
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(memdi_fsync_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "One in 100 fsyncs on {{ $labels.instance }} takes over half a second; check its disk"
      - alert: MemdiSlowPeer
        expr: histogram_quantile(0.9, sum by (job, instance, peer, le) (rate(memdi_peer_round_trip_seconds_bucket[5m]))) > 0.25
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Round trips from {{ $labels.instance }} to {{ $labels.peer }} take over 250 ms; check the network, and the CPU of both"
      - alert: MemdiProblem
        expr: memdi_problems{kind!="node-sick"} > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has the problem {{ $labels.kind }}; run memdi health"
      - alert: MemdiWarning
        expr: memdi_warnings{kind!="zone-loss"} > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has the warning {{ $labels.kind }}; run memdi health"
      - alert: MemdiZoneAtRisk
        # The catalog's leader reports it, and that may change.
        expr: max by (job) (memdi_warnings{kind="zone-loss"}) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The loss of one zone would stop a shard or a partition; memdi status names the zone and what to do"
      - alert: MemdiShardWithoutLeader
        expr: max by (job, keyspace, shard) (memdi_raft_role{shard!="1048576"} unless memdi_raft_standby == 1) < 4
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "Shard {{ $labels.shard }} of keyspace {{ $labels.keyspace }} has no leader, and serves nothing"
      - alert: MemdiReplicaFailed
        expr: memdi_raft_failed == 1
        labels: { severity: critical }
        annotations:
          summary: "The replica of shard {{ $labels.shard }} on {{ $labels.instance }} has stopped; read its log, and restart the node"
      - alert: MemdiLeadersChangeOften
        expr: max by (job, shard) (increase(memdi_raft_leadership_changes_total[15m])) > 6
        labels: { severity: warning }
        annotations:
          summary: "Shard {{ $labels.shard }} changes its leader often; look for pauses or a bad network"
      - alert: MemdiWritesLost
        expr: sum by (job, instance) (increase(memdi_raft_lost_writes_total[1h])) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has lost writes with ack=leader in a change of leader"
      - alert: MemdiLossyElection
        expr: sum by (job, shard) (increase(memdi_raft_lossy_elections_total[1h])) > 0
        labels: { severity: critical }
        annotations:
          summary: "Shard {{ $labels.shard }} has elected a leader that may lack acknowledged writes"
      - alert: MemdiReshardingFails
        expr: max by (job) (memdi_resharding_failures) > 2
        labels: { severity: warning }
        annotations:
          summary: "A resharding has failed {{ $value }} times, and is retried; memdi status names the cause"
      - alert: MemdiReshardingWaits
        expr: max by (job) (memdi_resharding_keyspaces{phase="waiting"}) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "A resharding can't start; memdi status says what it waits for"
      - alert: MemdiNeedsNodes
        expr: max by (job) (memdi_resharding_missing_nodes) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "A keyspace can't grow until you add {{ $value }} more nodes; memdi status has the details"
      - alert: MemdiMemoryNearlyFull
        expr: (memdi_memory_used_bytes / memdi_memory_limit_bytes unless increase(memdi_evicted_keys_total[1h]) > 0) > 0.8
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The data on {{ $labels.instance }} take {{ $value | humanizePercentage }} of their limit, and nothing is evicted"
      - alert: MemdiSlowClientsDisconnected
        expr: increase(memdi_client_memory_disconnects_total[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "The memory for clients on {{ $labels.instance }} was full: its log names the clients that it disconnected"
      - alert: MemdiHeapNearlyFull
        expr: increase(memdi_heap_guard_refusals_total[10m]) + increase(memdi_heap_guard_disconnects_total[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "The heap of {{ $labels.instance }} was nearly full, so it refused requests or closed connections: raise -Xmx"
      - alert: MemdiDiskNearlyFull
        # Less than twice the engine's reserve is free, or without an engine less than a fifth of the disk.
        expr: (memdi_engine_disk_free_bytes / memdi_engine_disk_reserve_bytes or 10 * memdi_disk_free_bytes / memdi_disk_size_bytes) < 2
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The disk of the data on {{ $labels.instance }} is nearly full"
      - alert: MemdiEngineStalls
        expr: rate(memdi_engine_stall_seconds_total[5m]) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The storage engine on {{ $labels.instance }} stalls writes; its disk is too slow for this load"
      - alert: MemdiEngineErrors
        expr: increase(memdi_engine_errors_total[15m]) > 0
        labels: { severity: critical }
        annotations:
          summary: "A flush or a compaction has failed on {{ $labels.instance }}; read its log"
      - alert: MemdiCompactionsBehind
        expr: memdi_engine_pending_compaction_bytes / 2^30 > 32
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} still has to compact {{ $value | humanize }} GiB; writes may stall soon"
      - alert: MemdiSlowRequests
        expr: histogram_quantile(0.99, sum by (job, instance, protocol, le) (rate(memdi_request_duration_seconds_bucket[5m]))) > 0.25
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "One in 100 {{ $labels.protocol }} requests at {{ $labels.instance }} takes {{ $value | humanizeDuration }} or longer"
      - alert: MemdiGarbageCollection
        expr: sum by (job, instance) (rate(jvm_gc_pause_seconds_sum{job="memdi"}[5m])) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} pauses for {{ $value | humanizePercentage }} of the time; give it more heap"
      - alert: MemdiFewFileDescriptors
        expr: process_files_open_files{job="memdi"} / process_files_max_files > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is running out of file descriptors; raise ulimit -n"
      - alert: MemdiCertificateExpires
        expr: memdi_tls_expires_seconds / 86400 < 14
        labels: { severity: warning }
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires in {{ $value | humanize }} days"
      # Without the job "memdi-archive", the next three never fire.
      - alert: MemdiArchiverDown
        expr: up{job="memdi-archive"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "Prometheus cannot reach the archiver at {{ $labels.instance }}; new writes may have no backup"
      - alert: MemdiArchiveBehind
        expr: memdi_archive_age_seconds{mode="leader"} > 300
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The archive of {{ $labels.keyspace }} is {{ $value | humanizeDuration }} behind; read the archiver's log"
      - alert: MemdiArchiveCopyOld
        expr: memdi_archive_age_seconds{mode="leaderless"} / 3600 > 26
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The daily copy of {{ $labels.keyspace }} is {{ $value | humanize }} hours old; read the archiver's log"
      # Without the job "memdi-standby", the next two never fire. The command reports a lag whenever it is up.
      - alert: MemdiStandbyDown
        expr: up{job="memdi-standby"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} reports no lag; start memdi standby, or remove this target after a promotion"
      - alert: MemdiStandbyBehind
        expr: memdi_standby_lag_seconds > 60
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The standby of {{ $labels.keyspace }} is {{ $value | humanizeDuration }} behind its archive; read the log of memdi standby"
