groups:
  - name: balsa
    rules:
      - alert: BalsaDown
        expr: up{job=~".*balsa.*"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: The others serve as long as they are a majority. See why its pod or service ended.
      - alert: BalsaGroupWithoutLeader
        expr: max by (job, group) (balsa_group_has_leader) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "group {{ $labels.group }} has no leader: its keys can be neither read nor written"
          description: A majority of its members must be up and reach each other. `balsa status` names those that are missing.
      - alert: BalsaMemberMissing
        expr: min by (job, group, member) (balsa_follower_alive) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} is missing in group {{ $labels.group }}"
          description: One more failure may stop writes.
      - alert: BalsaOneFailureFromStop
        # A leader tells of its followers alone.
        expr: >-
          1 + sum by (job, instance, group) (balsa_follower_alive)
          <= 1 + floor((1 + count by (job, instance, group) (balsa_follower_alive)) / 2)
          and count by (job, instance, group) (balsa_follower_alive) > 1
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "group {{ $labels.group }} has only {{ $value }} members left: without one more it stops"
          description: Bring back those that are missing. `balsa status` names them.
      - alert: BalsaFollowerBehind
        expr: max by (job, group, member) (balsa_follower_lag_entries) > 100000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} is {{ $value }} entries behind in group {{ $labels.group }}"
          description: Look at the disk and the network of that node.
      - alert: BalsaLeaderChanges
        expr: max by (job, group) (increase(balsa_group_leader_changes_total[15m])) > 4
        labels: {severity: warning}
        annotations:
          summary: "group {{ $labels.group }} has changed its leader {{ $value }} times in 15 minutes"
          description: Nodes lose sight of each other. Look for busy processors, slow disks and the network.
      - alert: BalsaBackupFails
        expr: max by (job, instance) (balsa_backup_failing) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot write backups"
          description: The node's log says why. Changes wait on its disk meanwhile, and writes go on.
      - alert: BalsaBackupOld
        expr: time() - max by (job) (balsa_backup_last_timestamp_seconds > 0) > 2 * 86400
        labels: {severity: critical}
        annotations:
          summary: "the newest backup is {{ $value | humanizeDuration }} old"
          description: See backup-to and backup-every, and the log of the node that leads the first group.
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
          summary: "the disk of {{ $labels.instance }} takes {{ $value | humanizeDuration }} for an fsync"
          description: Each write waits for the disks of a majority. Give nodes disks of their own.
      - alert: BalsaDiskFull
        expr: balsa_disk_free_bytes < 2 * balsa_disk_reserve_bytes
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B left on its disk"
          description: Writes are refused when disk-reserve-bytes is reached. Grow the volume (storage.size).
      - alert: BalsaDiskFills
        expr: predict_linear(balsa_disk_free_bytes[1h], 4 * 3600) < balsa_disk_reserve_bytes
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has no room on its disk in four hours, at this pace"
          description: Writes are refused when disk-reserve-bytes is reached. Grow the volume (storage.size).
      - alert: BalsaMemoryFull
        expr: redis_memory_used_bytes > 0.9 * redis_memory_max_bytes and redis_memory_max_bytes > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses over 90 % of maxmemory"
          description: Then keys are evicted, or writes refused, as maxmemory-policy says.
      - alert: BalsaCertificateEnds
        expr: balsa_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "the certificate of {{ $labels.instance }} ends in {{ $value | humanizeDuration }}"
          description: New files are taken up without a restart.
      - alert: BalsaReplicaIll
        expr: balsa_group_healthy == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} takes no entries of group {{ $labels.group }}"
          description: "`balsa status` says why. A full disk, or one that fails."
      - alert: BalsaSlowRequests
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(balsa_request_seconds_bucket[5m]))) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "one request in a hundred takes {{ $value | humanizeDuration }} at {{ $labels.instance }}"
          description: "`BALSA SLOW` and the console's page Slow say where the time goes."
      - alert: BalsaLongPauses
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(balsa_gc_pause_seconds_bucket[15m]))) > 0.25
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} pauses for {{ $value | humanizeDuration }}"
          description: After 350 ms the others elect another leader. Give the process a larger heap (-Xmx in BALSA_JAVA_OPTS).
      - alert: BalsaSnapshotFails
        expr: redis_aof_last_bgrewrite_status == 0 or redis_rdb_last_bgsave_status == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} could not write its last snapshot or dump"
          description: Its log grows meanwhile. The node's log says why, as a rule there is no room on the disk.
      - alert: BalsaClientsRefused
        expr: increase(redis_rejected_connections_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses connections"
          description: There are as many as maxclients allows. CLIENT LIST says whose they are.
      - alert: BalsaFault
        expr: increase(redis_unexpected_error_replies[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "a command has failed at {{ $labels.instance }} for a fault in Balsa"
          description: It was answered with an error, the same on every replica. The node's log has the command. Please report it.
