groups:
  - name: balsa
    rules:
      - alert: BalsaDown
        expr: up{job=~".*balsa.*"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is down"
          description: The remaining nodes keep serving while they have a quorum. Check why the pod or service stopped.
      - alert: BalsaGroupWithoutLeader
        expr: max by (job, group) (balsa_group_has_leader) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "group {{ $labels.group }} has no leader: its keys are unavailable for reads and writes"
          description: A majority of the members must be running and able to reach each other. `balsa status` lists the unreachable ones.
      - alert: BalsaMemberMissing
        expr: min by (job, group, member) (balsa_follower_alive) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} is unreachable in group {{ $labels.group }}"
          description: One more failure may stop writes.
      - alert: BalsaOneFailureFromStop
        # A leader reports only its followers, so add 1 for the leader.
        expr: >-
          1 + sum by (job, instance, group) (balsa_follower_alive)
          <= 1 + floor((1 + count by (job, instance, group) (balsa_follower_alive)) / 2)
          and count by (job, instance, group) (balsa_follower_alive) > 1
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "group {{ $labels.group }} has only {{ $value }} members left: one more failure loses the quorum"
          description: Restore the unreachable members. `balsa status` lists them.
      - alert: BalsaFollowerBehind
        expr: max by (job, group, member) (balsa_follower_lag_entries) > 100000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} is {{ $value }} entries behind in group {{ $labels.group }}"
          description: Check the disk and the network of that node.
      - alert: BalsaLeaderChanges
        expr: max by (job, group) (increase(balsa_group_leader_changes_total[15m])) > 4
        labels: {severity: warning}
        annotations:
          summary: "group {{ $labels.group }} has changed its leader {{ $value }} times in 15 minutes"
          description: Nodes are missing each other's heartbeats. Check for CPU saturation, slow disks and network problems.
      - alert: BalsaBackupFails
        expr: max by (job, instance) (balsa_backup_failing) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot write backups"
          description: See the node's log for the cause. Changes are buffered on its disk in the meantime, and writes continue.
      - alert: BalsaBackupOld
        expr: time() - max by (job) (balsa_backup_last_timestamp_seconds > 0) > 2 * 86400
        labels: {severity: critical}
        annotations:
          summary: "the latest backup is {{ $value | humanizeDuration }} old"
          description: Check backup-to and backup-every, and the log of the leader of the metadata group (group 0).
      - alert: BalsaBackupMissing
        expr: max by (job) (balsa_backup_configured) == 1 and max by (job) (balsa_backup_last_timestamp_seconds) == 0
        for: 1h
        labels: {severity: critical}
        annotations:
          summary: backups are configured, but no node reports one
          description: The first backup has not succeeded, or no node writes backups. See balsa status.
      - alert: BalsaBackgroundFailure
        expr: increase(balsa_background_failures_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "a background task failed on {{ $labels.instance }}"
          description: balsa status names the task, and the node's log has the stack trace.
      - alert: BalsaSlowDisk
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(balsa_fsync_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "p99 fsync latency on {{ $labels.instance }} is {{ $value | humanizeDuration }}"
          description: Each write waits for the disks of a majority. Give each node a dedicated disk.
      - alert: BalsaDiskFull
        expr: balsa_disk_free_bytes < 2 * balsa_disk_reserve_bytes
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has only {{ $value | humanize1024 }} bytes of free disk space"
          description: The node stops accepting log entries when its free space falls to disk-reserve-bytes. Enlarge the disk (Helm value storage.size).
      - alert: BalsaDiskFills
        expr: predict_linear(balsa_disk_free_bytes[1h], 4 * 3600) < balsa_disk_reserve_bytes
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is predicted to run out of disk space within four hours"
          description: The node stops accepting log entries when its free space falls to disk-reserve-bytes. Enlarge the disk (Helm value storage.size).
      - alert: BalsaMemoryFull
        expr: redis_memory_used_bytes > 0.9 * redis_memory_max_bytes and redis_memory_max_bytes > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses over 90 % of maxmemory"
          description: At the limit, keys are evicted or writes are rejected, depending on maxmemory-policy.
      - alert: BalsaCertificateEnds
        expr: balsa_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "the certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: Replace the certificate files. They are reloaded without a restart.
      - alert: BalsaReplicaIll
        expr: balsa_group_healthy == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot accept log entries of group {{ $labels.group }}"
          description: "Check for a full or failing disk. `balsa status` shows the cause."
      - alert: BalsaSlowRequests
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(balsa_request_seconds_bucket[5m]))) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "p99 request latency on {{ $labels.instance }} is {{ $value | humanizeDuration }}"
          description: "`BALSA SLOW` and the console's Slow view show where the time is spent."
      - alert: BalsaLongPauses
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(balsa_gc_pause_seconds_bucket[15m]))) > 0.25
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "p99 GC pause on {{ $labels.instance }} is {{ $value | humanizeDuration }}"
          description: A leader that pauses for 350 ms triggers an election. Give the process a larger heap (-Xmx in BALSA_JAVA_OPTS).
      - alert: BalsaSnapshotFails
        expr: redis_aof_last_bgrewrite_status == 0 or redis_rdb_last_bgsave_status == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} could not write its last snapshot or dump"
          description: Its Raft log grows until a snapshot succeeds. See the node's log for the cause, which is usually a full disk.
      - alert: BalsaClientsRefused
        expr: increase(redis_rejected_connections_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is rejecting connections"
          description: The maxclients limit has been reached. CLIENT LIST shows the connected clients.
      - alert: BalsaFault
        expr: increase(redis_unexpected_error_replies[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "a command failed on {{ $labels.instance }} because of a bug in Balsa"
          description: Every replica returned the same error. The node's log shows the command. Please report the bug.
