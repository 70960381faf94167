# Checks that each alert fires when it should, and that none fires on a healthy cluster: promtool test rules deploy/test/alerts.yaml
rule_files: [../helm/balsa/files/alerts.yaml]
evaluation_interval: 1m

tests:
  - name: healthy cluster
    interval: 1m
    input_series:
      - {series: 'up{job="balsa-nodes", instance="a"}', values: 1x60}
      - {series: 'balsa_group_has_leader{job="balsa-nodes", instance="a", group="0"}', values: 1x60}
      - {series: 'balsa_group_leader_changes_total{job="balsa-nodes", instance="a", group="0"}', values: 3x60}
      - {series: 'balsa_fsync_seconds_bucket{job="balsa-nodes", instance="a", group="0", le="0.01"}', values: 0+100x60}
      - {series: 'balsa_fsync_seconds_bucket{job="balsa-nodes", instance="a", group="0", le="+Inf"}', values: 0+100x60}
      - {series: 'balsa_disk_free_bytes{job="balsa-nodes", instance="a"}', values: 9000000000x60}
      - {series: 'balsa_disk_reserve_bytes{job="balsa-nodes", instance="a"}', values: 268435456x60}
      - {series: 'balsa_certificate_expiry_timestamp_seconds{job="balsa-nodes", instance="a"}', values: 9000000000x60}
      - {series: 'balsa_request_seconds_bucket{job="balsa-nodes", instance="a", le="0.01"}', values: 0+100x60}
      - {series: 'balsa_request_seconds_bucket{job="balsa-nodes", instance="a", le="+Inf"}', values: 0+100x60}
      - {series: 'balsa_gc_pause_seconds_bucket{job="balsa-nodes", instance="a", le="0.01"}', values: 0+1x60}
      - {series: 'balsa_gc_pause_seconds_bucket{job="balsa-nodes", instance="a", le="+Inf"}', values: 0+1x60}
      - {series: 'redis_rejected_connections_total{job="balsa-nodes", instance="a"}', values: 7x60}
      - {series: 'redis_unexpected_error_replies{job="balsa-nodes", instance="a"}', values: 0x60}
      # A Redis server in the same Prometheus.
      - {series: 'redis_rejected_connections_total{job="redis", instance="r"}', values: 0+1x60}
      - {series: 'redis_unexpected_error_replies{job="redis", instance="r"}', values: 0+1x60}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 60m, exp_samples: []}

  - name: unhealthy cluster
    interval: 1m
    input_series:
      - {series: 'up{job="balsa-nodes", instance="c"}', values: 0x60}
      - {series: 'up{job="balsa-nodes", instance="a"}', values: 1x60}
      - {series: 'balsa_background_failures_total{job="balsa-nodes", instance="a"}', values: 0+1x60}
      - {series: 'balsa_group_has_leader{job="balsa-nodes", instance="a", group="1"}', values: 0x60}
      - {series: 'balsa_group_leader_changes_total{job="balsa-nodes", instance="a", group="0"}', values: 0+1x60}
      - {series: 'balsa_fsync_seconds_bucket{job="balsa-nodes", instance="a", group="0", le="0.1"}', values: 0+90x60}
      - {series: 'balsa_fsync_seconds_bucket{job="balsa-nodes", instance="a", group="0", le="0.5"}', values: 0+100x60}
      - {series: 'balsa_fsync_seconds_bucket{job="balsa-nodes", instance="a", group="0", le="+Inf"}', values: 0+100x60}
      - {series: 'balsa_disk_free_bytes{job="balsa-nodes", instance="a"}', values: 9000000000-150000000x60}
      - {series: 'balsa_disk_reserve_bytes{job="balsa-nodes", instance="a"}', values: 268435456x60}
      - {series: 'balsa_certificate_expiry_timestamp_seconds{job="balsa-nodes", instance="a"}', values: 86400x60}
      - {series: 'balsa_request_seconds_bucket{job="balsa-nodes", instance="a", le="0.1"}', values: 0+90x60}
      - {series: 'balsa_request_seconds_bucket{job="balsa-nodes", instance="a", le="1"}', values: 0+100x60}
      - {series: 'balsa_request_seconds_bucket{job="balsa-nodes", instance="a", le="+Inf"}', values: 0+100x60}
      - {series: 'balsa_gc_pause_seconds_bucket{job="balsa-nodes", instance="a", le="0.1"}', values: 0+1x60}
      - {series: 'balsa_gc_pause_seconds_bucket{job="balsa-nodes", instance="a", le="1"}', values: 0+2x60}
      - {series: 'balsa_gc_pause_seconds_bucket{job="balsa-nodes", instance="a", le="+Inf"}', values: 0+2x60}
      - {series: 'redis_rejected_connections_total{job="balsa-nodes", instance="a"}', values: 0+1x60}
      - {series: 'redis_unexpected_error_replies{job="balsa-nodes", instance="a"}', values: 0+1x60}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 59m
        exp_samples:
          - {labels: '{alertname="BalsaDown"}', value: 1}
          - {labels: '{alertname="BalsaGroupWithoutLeader"}', value: 1}
          - {labels: '{alertname="BalsaLeaderChanges"}', value: 1}
          - {labels: '{alertname="BalsaSlowDisk"}', value: 1}
          - {labels: '{alertname="BalsaDiskFills"}', value: 1}
          - {labels: '{alertname="BalsaCertificateEnds"}', value: 1}
          - {labels: '{alertname="BalsaSlowRequests"}', value: 1}
          - {labels: '{alertname="BalsaLongPauses"}', value: 1}
          - {labels: '{alertname="BalsaClientsRefused"}', value: 1}
          - {labels: '{alertname="BalsaFault"}', value: 1}
          - {labels: '{alertname="BalsaBackgroundFailure"}', value: 1}

  - name: the problems of the verdict, reported by one leader and then by the next
    interval: 1m
    input_series:
      - {series: 'up{job="balsa-nodes", instance="a"}', values: 1x70}
      - {series: 'balsa_health_problem{job="balsa-nodes", instance="a", check="migration-unfinished", subject="x"}', values: 1x29 stale}
      - {series: 'balsa_health_problem{job="balsa-nodes", instance="b", check="migration-unfinished", subject="x"}', values: _x30 1x40}
      - {series: 'balsa_health_problem{job="balsa-nodes", instance="a", check="writes-refused", subject="x"}', values: 1x70}
      - {series: 'balsa_health_problem{job="balsa-nodes", instance="a", check="out-of-memory", subject="x"}', values: 1x70}
      - {series: 'balsa_health_problem{job="balsa-nodes", instance="a", check="heap-full", subject="x"}', values: 1x70}
      - {series: 'balsa_health_problem{job="balsa-nodes", instance="a", check="tier-full", subject="x"}', values: 1x70}
      - {series: 'balsa_health_problem{job="balsa-nodes", instance="a", check="script-busy", subject="x"}', values: 1x70}
      - {series: 'balsa_health_problem{job="balsa-nodes", instance="a", check="replicas-differ", subject="x"}', values: 1x70}
      - {series: 'balsa_health_problem{job="balsa-nodes", instance="a", check="writes-paused", subject="x"}', values: 1x70}
      - {series: 'balsa_health_problem{job="balsa-nodes", instance="a", check="node-down", subject="x"}', values: 1x70}
      - {series: 'balsa_health_problem{job="balsa-nodes", instance="a", check="replica-failed", subject="x"}', values: 1x70}
      - {series: 'balsa_health_problem{job="balsa-nodes", instance="a", check="replica-behind", subject="x"}', values: 1x70}
      - {series: 'balsa_health_problem{job="balsa-nodes", instance="a", check="no-tolerance", subject="x"}', values: 1x70}
      - {series: 'balsa_health_problem{job="balsa-nodes", instance="a", check="disk-low", subject="x"}', values: 1x70}
      - {series: 'balsa_health_problem{job="balsa-nodes", instance="a", check="memory-low", subject="x"}', values: 1x70}
      - {series: 'balsa_health_problem{job="balsa-nodes", instance="a", check="tier-failing", subject="x"}', values: 1x70}
      - {series: 'balsa_health_problem{job="balsa-nodes", instance="a", check="tier-low", subject="x"}', values: 1x70}
      - {series: 'balsa_health_problem{job="balsa-nodes", instance="a", check="process-starved", subject="x"}', values: 1x70}
      - {series: 'balsa_health_problem{job="balsa-nodes", instance="a", check="database-full", subject="x"}', values: 1x70}
      - {series: 'balsa_health_problem{job="balsa-nodes", instance="a", check="backup-failing", subject="x"}', values: 1x70}
      - {series: 'balsa_health_problem{job="balsa-nodes", instance="a", check="backup-gap", subject="x"}', values: 1x70}
      - {series: 'balsa_health_problem{job="balsa-nodes", instance="a", check="backup-old", subject="x"}', values: 1x70}
      - {series: 'balsa_health_problem{job="balsa-nodes", instance="a", check="backup-missing", subject="x"}', values: 1x70}
      - {series: 'balsa_health_problem{job="balsa-nodes", instance="a", check="snapshot-failing", subject="x"}', values: 1x70}
      - {series: 'balsa_health_problem{job="balsa-nodes", instance="a", check="operation-stuck", subject="x"}', values: 1x70}
      - {series: 'balsa_health_problem{job="balsa-nodes", instance="a", check="clock-wrong", subject="x"}', values: 1x70}
      - {series: 'balsa_health_problem{job="balsa-nodes", instance="a", check="log-time-ahead", subject="x"}', values: 1x70}
      - {series: 'balsa_health_problem{job="balsa-nodes", instance="a", check="versions-differ", subject="x"}', values: 1x70}
      - {series: 'balsa_health_problem{job="balsa-nodes", instance="a", check="settings-differ", subject="x"}', values: 1x70}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 65m
        exp_samples:
          - {labels: '{alertname="BalsaWritesRefused"}', value: 1}
          - {labels: '{alertname="BalsaOutOfMemory"}', value: 1}
          - {labels: '{alertname="BalsaHeapFull"}', value: 1}
          - {labels: '{alertname="BalsaTierFull"}', value: 1}
          - {labels: '{alertname="BalsaScriptBusy"}', value: 1}
          - {labels: '{alertname="BalsaReplicasDiffer"}', value: 1}
          - {labels: '{alertname="BalsaWritesPaused"}', value: 1}
          - {labels: '{alertname="BalsaMigrationUnfinished"}', value: 1}
          - {labels: '{alertname="BalsaMemberMissing"}', value: 1}
          - {labels: '{alertname="BalsaReplicaIll"}', value: 1}
          - {labels: '{alertname="BalsaFollowerBehind"}', value: 1}
          - {labels: '{alertname="BalsaOneFailureFromStop"}', value: 1}
          - {labels: '{alertname="BalsaDiskFull"}', value: 1}
          - {labels: '{alertname="BalsaMemoryFull"}', value: 1}
          - {labels: '{alertname="BalsaTierFails"}', value: 1}
          - {labels: '{alertname="BalsaTierLow"}', value: 1}
          - {labels: '{alertname="BalsaProcessStarved"}', value: 1}
          - {labels: '{alertname="BalsaDatabaseFull"}', value: 1}
          - {labels: '{alertname="BalsaBackupFails"}', value: 1}
          - {labels: '{alertname="BalsaBackupGap"}', value: 1}
          - {labels: '{alertname="BalsaBackupOld"}', value: 1}
          - {labels: '{alertname="BalsaBackupMissing"}', value: 1}
          - {labels: '{alertname="BalsaSnapshotFails"}', value: 1}
          - {labels: '{alertname="BalsaOperationStuck"}', value: 1}
          - {labels: '{alertname="BalsaClockWrong"}', value: 1}
          - {labels: '{alertname="BalsaLogTimeAhead"}', value: 1}
          - {labels: '{alertname="BalsaVersionsDiffer"}', value: 1}
          - {labels: '{alertname="BalsaSettingsDiffer"}', value: 1}

  - name: all nodes are down, or their targets have vanished
    interval: 1m
    input_series:
      - {series: 'up{job="balsa-down", instance="a"}', values: 1x9 0x10}
      - {series: 'up{job="balsa-gone", instance="b"}', values: 1x9 stale}
      - {series: 'balsa_group_term{job="balsa-gone", instance="b", group="0"}', values: 1x9 stale}
    promql_expr_test:
      - expr: 'count by (job, severity) (ALERTS{alertstate="firing", alertname="BalsaAllDown"})'
        eval_time: 12m
        exp_samples:
          - {labels: '{job="balsa-down", severity="critical"}', value: 1}
          - {labels: '{job="balsa-gone", severity="critical"}', value: 1}

  - name: a group has no running replica, one node is isolated, and one is joining
    interval: 1m
    input_series:
      - {series: 'up{job="balsa", instance="a"}', values: 1x5}
      - {series: 'balsa_health_problem{job="balsa", instance="a", check="no-leader", subject="group 3"}', values: 1x5}
      - {series: 'balsa_group_has_leader{job="balsa", instance="a", group="0"}', values: 1x5}
      - {series: 'balsa_group_has_leader{job="balsa", instance="isolated", group="0"}', values: 0x5}
      - {series: 'balsa_group_term{job="balsa", instance="isolated", group="0"}', values: 7x5}
      - {series: 'balsa_group_has_leader{job="balsa", instance="joining", group="0"}', values: 0x5}
      - {series: 'balsa_group_term{job="balsa", instance="joining", group="0"}', values: 0x5}
    promql_expr_test:
      - expr: 'count by (alertname, group, instance) (ALERTS{alertstate="firing"})'
        eval_time: 4m
        exp_samples:
          - {labels: '{alertname="BalsaGroupWithoutLeader", group="3"}', value: 1}
          - {labels: '{alertname="BalsaNodeIsolated", instance="isolated"}', value: 1}
