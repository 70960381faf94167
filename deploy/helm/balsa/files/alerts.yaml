# The rules on balsa_health_problem follow the verdict of `balsa status`, which the leader of the metadata group exports.
# The other rules need no leader, cover proxies too, or look at trends. The names of the jobs must contain "balsa".
# The labels cluster, namespace and job together identify one Balsa cluster; the first two may be absent.
groups:
  - name: balsa
    rules:
      - alert: BalsaAllDown
        # Service discovery drops the targets of deleted pods, so `up` alone would miss them.
        expr: >-
          max by (cluster, namespace, job) (up{job=~".*balsa.*"}) == 0
          or (count by (cluster, namespace, job) (max_over_time(balsa_group_term[1h])) unless count by (cluster, namespace, job) (balsa_group_term))
          or absent(up{job=~".*balsa.*"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "no Balsa process of the job {{ $labels.job }} responds"
          description: Start the nodes with their data. If clients are served, repair the scraping instead.
          runbook: docs/guides/runbook.md#balsaalldown
      - alert: BalsaDown
        expr: up{job=~".*balsa.*"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is down"
          description: The remaining nodes keep serving while they have a quorum. Check why the pod or service stopped.
          runbook: docs/guides/runbook.md#balsadown
      - alert: BalsaGroupWithoutLeader
        # Only the verdict covers a group whose replicas are all down.
        expr: >-
          max by (cluster, namespace, job, group) (balsa_group_has_leader) == 0
          or max by (cluster, namespace, job, group)
          (label_replace(balsa_health_problem{check="no-leader"}, "group", "$1", "subject", "group (.*)"))
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "group {{ $labels.group }} has no leader: its keys are unavailable for reads and writes"
          description: "Start the members that are down, and check the network between them. If a majority is lost permanently, run `balsa cluster recover`."
          runbook: docs/guides/runbook.md#balsagroupwithoutleader
      - alert: BalsaNodeIsolated
        # A replica that is still joining has the term 0.
        expr: >-
          count by (cluster, namespace, job, instance) (balsa_group_has_leader == 0 and balsa_group_term > 0
          and on (cluster, namespace, job, group) balsa_group_has_leader == 1)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot reach the leaders that other nodes follow: its clients get CLUSTERDOWN"
          description: Repair the network between the nodes, or stop this node so that its clients connect to another.
          runbook: docs/guides/runbook.md#balsanodeisolated
      - alert: BalsaWritesRefused
        expr: max by (cluster, namespace, job, subject) (balsa_health_problem{check="writes-refused"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.subject }} refuses writes because of full or failing disks"
          description: "Free disk space or repair the disks of these nodes. Writes resume without a restart."
          runbook: docs/guides/runbook.md#balsawritesrefused
      - alert: BalsaOutOfMemory
        expr: max by (cluster, namespace, job, subject) (balsa_health_problem{check="out-of-memory"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.subject }} has reached maxmemory and cannot evict: writes get OOM"
          description: "Delete keys, raise maxmemory, or set a maxmemory-policy that evicts."
          runbook: docs/guides/runbook.md#balsaoutofmemory
      - alert: BalsaHeapFull
        expr: max by (cluster, namespace, job, subject) (balsa_health_problem{check="heap-full"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "the metadata of values fills the Java heap of {{ $labels.subject }}: writes get OOM"
          description: "Delete keys, or raise -Xmx in BALSA_JAVA_OPTS and restart one node at a time."
          runbook: docs/guides/runbook.md#balsaheapfull
      - alert: BalsaTierFull
        expr: max by (cluster, namespace, job, subject) (balsa_health_problem{check="tier-full"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.subject }} has reached tier-max-bytes and cannot evict: writes get OOM"
          description: "Delete keys, raise tier-max-bytes, or set a maxmemory-policy that evicts."
          runbook: docs/guides/runbook.md#balsatierfull
      - alert: BalsaScriptBusy
        expr: max by (cluster, namespace, job, subject) (balsa_health_problem{check="script-busy"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "a script blocks a group on {{ $labels.subject }}"
          description: "Stop the script with SCRIPT KILL or FUNCTION KILL."
          runbook: docs/guides/runbook.md#balsascriptbusy
      - alert: BalsaReplicasDiffer
        expr: max by (cluster, namespace, job, subject) (balsa_health_problem{check="replicas-differ"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.subject }} has executed a command that other replicas have skipped"
          description: "Start the nodes that have executed the command with empty directories, one at a time."
          runbook: docs/guides/runbook.md#balsareplicasdiffer
      - alert: BalsaWritesPaused
        expr: max by (cluster, namespace, job, subject) (balsa_health_problem{check="writes-paused"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "CLIENT PAUSE holds the writes on {{ $labels.subject }}"
          description: "Run CLIENT UNPAUSE, or wait until the pause ends."
          runbook: docs/guides/runbook.md#balsawritespaused
      - alert: BalsaMigrationUnfinished
        expr: max by (cluster, namespace, job, subject) (balsa_health_problem{check="migration-unfinished"})
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "a migration from Redis is not finished: writes get READONLY"
          description: "Keep `balsa migrate` running until `balsa migrate finish`, or run `balsa migrate abort`."
          runbook: docs/guides/runbook.md#balsamigrationunfinished
      - alert: BalsaMemberMissing
        expr: max by (cluster, namespace, job, subject) (balsa_health_problem{check="node-down"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.subject }} does not respond to the other nodes"
          description: "Start the node. If its machine is gone, run `balsa cluster replace` or `balsa cluster remove`."
          runbook: docs/guides/runbook.md#balsamembermissing
      - alert: BalsaReplicaIll
        expr: max by (cluster, namespace, job, subject) (balsa_health_problem{check="replica-failed"})
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.subject }} cannot accept log entries"
          description: "Check the disk and the log of this node."
          runbook: docs/guides/runbook.md#balsareplicaill
      - alert: BalsaFollowerBehind
        expr: max by (cluster, namespace, job, subject) (balsa_health_problem{check="replica-behind"})
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.subject }} is behind its leader"
          description: "Wait until the node has caught up. If it makes no progress, check its log, its disk and its Raft port."
          runbook: docs/guides/runbook.md#balsafollowerbehind
      - alert: BalsaOneFailureFromStop
        expr: max by (cluster, namespace, job, subject) (balsa_health_problem{check="no-tolerance"})
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.subject }} has no spare member: one more failure stops it"
          description: "Restore the other members or add nodes, and stop no node meanwhile."
          runbook: docs/guides/runbook.md#balsaonefailurefromstop
      - alert: BalsaDiskFull
        expr: max by (cluster, namespace, job, subject) (balsa_health_problem{check="disk-low"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.subject }} has less than twice disk-reserve-bytes of free disk space"
          description: "Free disk space, or enlarge the volume."
          runbook: docs/guides/runbook.md#balsadiskfull
      - alert: BalsaDiskFills
        expr: predict_linear(balsa_disk_free_bytes[1h], 4 * 3600) < balsa_disk_reserve_bytes
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is predicted to run out of disk space within four hours"
          description: The node stops accepting log entries when its free space falls to disk-reserve-bytes. Enlarge the disk (Helm value storage.size).
          runbook: docs/guides/runbook.md#balsadiskfills
      - alert: BalsaMemoryFull
        expr: max by (cluster, namespace, job, subject) (balsa_health_problem{check="memory-low"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.subject }} uses over 90 % of maxmemory and cannot evict"
          description: "Delete keys, raise maxmemory, or set a maxmemory-policy that evicts."
          runbook: docs/guides/runbook.md#balsamemoryfull
      - alert: BalsaTierFails
        expr: max by (cluster, namespace, job, subject) (balsa_health_problem{check="tier-failing"})
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "the disk tier of {{ $labels.subject }} accepts no values"
          description: "Free space on the disk of the tier, or repair it. If the problem remains, restart the node."
          runbook: docs/guides/runbook.md#balsatierfails
      - alert: BalsaTierLow
        expr: max by (cluster, namespace, job, subject) (balsa_health_problem{check="tier-low"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.subject }} has less than 10 % of tier-max-bytes left and cannot evict"
          description: "Delete keys, raise tier-max-bytes, or set a maxmemory-policy that evicts."
          runbook: docs/guides/runbook.md#balsatierlow
      - alert: BalsaDatabaseFull
        expr: max by (cluster, namespace, job, subject) (balsa_health_problem{check="database-full"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "a database on {{ $labels.subject }} cannot evict and is short of memory"
          description: "Delete keys of the database, or change its limit in database-memory."
          runbook: docs/guides/runbook.md#balsadatabasefull
      - alert: BalsaBackupFails
        expr: max by (cluster, namespace, job, subject) (balsa_health_problem{check="backup-failing"})
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.subject }} cannot write backups"
          description: "Check backup-to and its credentials. The nodes buffer up to backup-buffer-bytes of changes meanwhile."
          runbook: docs/guides/runbook.md#balsabackupfails
      - alert: BalsaBackupGap
        expr: max by (cluster, namespace, job, subject) (balsa_health_problem{check="backup-gap"})
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "the change log of the backups has a gap"
          description: "A new full backup starts by itself. `balsa backup list` shows the moments that cannot be restored."
          runbook: docs/guides/runbook.md#balsabackupgap
      - alert: BalsaBackupOld
        expr: max by (cluster, namespace, job, subject) (balsa_health_problem{check="backup-old"})
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "the {{ $labels.subject }} is out of date"
          description: "Check the log of the node that writes the backups, and start one there with BALSA BACKUP."
          runbook: docs/guides/runbook.md#balsabackupold
      - alert: BalsaBackupMissing
        expr: max by (cluster, namespace, job, subject) (balsa_health_problem{check="backup-missing"})
        for: 1h
        labels: {severity: critical}
        annotations:
          summary: "backups are configured, but no node knows of one"
          description: "Check backup-to, and the log of the leader of the metadata group."
          runbook: docs/guides/runbook.md#balsabackupmissing
      - alert: BalsaSnapshotFails
        expr: max by (cluster, namespace, job, subject) (balsa_health_problem{check="snapshot-failing"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.subject }} could not write its last snapshot or dump"
          description: "Check the node's log and disk, then run BGREWRITEAOF or BGSAVE there."
          runbook: docs/guides/runbook.md#balsasnapshotfails
      - alert: BalsaOperationStuck
        expr: max by (cluster, namespace, job, subject) (balsa_health_problem{check="operation-stuck"})
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "an operation keeps failing on {{ $labels.subject }}"
          description: "Remove the cause, or stop a slot migration with `balsa cluster cancel`."
          runbook: docs/guides/runbook.md#balsaoperationstuck
      - alert: BalsaBackgroundFailure
        expr: increase(balsa_background_failures_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "a background task failed on {{ $labels.instance }}"
          description: balsa status names the task, and the node's log has the stack trace.
          runbook: docs/guides/runbook.md#balsabackgroundfailure
      - alert: BalsaClockWrong
        expr: max by (cluster, namespace, job, subject) (balsa_health_problem{check="clock-wrong"})
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "the clock of {{ $labels.subject }} differs from the time of the cluster"
          description: "Synchronize the clock of this node, for example with NTP."
          runbook: docs/guides/runbook.md#balsaclockwrong
      - alert: BalsaLogTimeAhead
        expr: max by (cluster, namespace, job, subject) (balsa_health_problem{check="log-time-ahead"})
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "the log time on {{ $labels.subject }} is ahead of the clocks"
          description: "Run `balsa cluster finalize-upgrade`, after which the leaders set the log time back."
          runbook: docs/guides/runbook.md#balsalogtimeahead
      - alert: BalsaCertificateEnds
        expr: balsa_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "the certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: Replace the certificate files. They are reloaded without a restart.
          runbook: docs/guides/runbook.md#balsacertificateends
      - alert: BalsaVersionsDiffer
        expr: max by (cluster, namespace, job, subject) (balsa_health_problem{check="versions-differ"})
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "the nodes run different releases"
          description: "Finish the rolling upgrade, or roll it back."
          runbook: docs/guides/runbook.md#balsaversionsdiffer
      - alert: BalsaSettingsDiffer
        expr: max by (cluster, namespace, job, subject) (balsa_health_problem{check="settings-differ"})
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.subject }} differs between the nodes"
          description: "Set one value for all nodes with CONFIG SET, or correct the configuration files."
          runbook: docs/guides/runbook.md#balsasettingsdiffer
      - alert: BalsaLeaderChanges
        expr: max by (cluster, namespace, job, group) (increase(balsa_group_leader_changes_total[15m])) > 4
        labels: {severity: warning}
        annotations:
          summary: "group {{ $labels.group }} has changed its leader {{ $value }} times in 15 minutes"
          description: Nodes are missing each other's heartbeats. Check for CPU saturation, slow disks and network problems.
          runbook: docs/guides/runbook.md#balsaleaderchanges
      - alert: BalsaSlowDisk
        expr: histogram_quantile(0.99, sum by (cluster, namespace, job, instance, le) (rate(balsa_fsync_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "p99 fsync latency on {{ $labels.instance }} is {{ $value | humanizeDuration }}"
          description: Each write waits for the disks of a majority. Give each node a dedicated disk.
          runbook: docs/guides/runbook.md#balsaslowdisk
      - alert: BalsaProcessStarved
        expr: max by (cluster, namespace, job, subject) (balsa_health_problem{check="process-starved"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.subject }} is starved of CPU time"
          description: "Raise the CPU limit of the process, or move other work off its machine. Check that it does not swap."
          runbook: docs/guides/runbook.md#balsaprocessstarved
      - alert: BalsaSlowRequests
        expr: histogram_quantile(0.99, sum by (cluster, namespace, job, instance, le) (rate(balsa_request_seconds_bucket[5m]))) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "p99 request latency on {{ $labels.instance }} is {{ $value | humanizeDuration }}"
          description: "`BALSA SLOW` and the console's Slow view show where the time is spent."
          runbook: docs/guides/runbook.md#balsaslowrequests
      - alert: BalsaLongPauses
        expr: histogram_quantile(0.99, sum by (cluster, namespace, job, instance, le) (rate(balsa_gc_pause_seconds_bucket[15m]))) > 0.25
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "p99 GC pause on {{ $labels.instance }} is {{ $value | humanizeDuration }}"
          description: A leader that pauses for 350 ms triggers an election. Give the process a larger heap (-Xmx in BALSA_JAVA_OPTS).
          runbook: docs/guides/runbook.md#balsalongpauses
      - alert: BalsaClientsRefused
        expr: increase(redis_rejected_connections_total{job=~".*balsa.*"}[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is rejecting connections"
          description: The maxclients limit has been reached. CLIENT LIST shows the connected clients.
          runbook: docs/guides/runbook.md#balsaclientsrefused
      - alert: BalsaFault
        expr: increase(redis_unexpected_error_replies{job=~".*balsa.*"}[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "a command failed on {{ $labels.instance }} because of a bug in Balsa"
          description: Every replica returned the same error. The node's log shows the command. Please report the bug.
          runbook: docs/guides/runbook.md#balsafault
