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
      - {series: 'balsa_follower_alive{job="balsa-nodes", instance="a", group="0", member="b"}', values: 1x60}
      - {series: 'balsa_follower_alive{job="balsa-nodes", instance="a", group="0", member="c"}', values: 1x60}
      - {series: 'balsa_follower_lag_entries{job="balsa-nodes", instance="a", group="0", member="b"}', values: 12x60}
      - {series: 'balsa_fsync_seconds_bucket{job="balsa-nodes", instance="a", group="0", le="0.01"}', values: 0+100x60}
      - {series: 'balsa_fsync_seconds_bucket{job="balsa-nodes", instance="a", group="0", le="+Inf"}', values: 0+100x60}
      - {series: 'balsa_backup_failing{job="balsa-nodes", instance="a"}', values: 0x60}
      - {series: 'balsa_backup_last_timestamp_seconds{job="balsa-nodes", instance="a"}', values: 0x60}
      - {series: 'balsa_disk_free_bytes{job="balsa-nodes", instance="a"}', values: 9000000000x60}
      - {series: 'balsa_disk_reserve_bytes{job="balsa-nodes", instance="a"}', values: 268435456x60}
      - {series: 'redis_memory_used_bytes{job="balsa-nodes", instance="a"}', values: 500x60}
      - {series: 'redis_memory_max_bytes{job="balsa-nodes", instance="a"}', values: 0x60}
      - {series: 'balsa_certificate_expiry_timestamp_seconds{job="balsa-nodes", instance="a"}', values: 9000000000x60}
      - {series: 'balsa_group_healthy{job="balsa-nodes", instance="a", group="0"}', values: 1x60}
      - {series: 'balsa_request_seconds_bucket{job="balsa-nodes", instance="a", le="0.01"}', values: 0+100x60}
      - {series: 'balsa_request_seconds_bucket{job="balsa-nodes", instance="a", le="+Inf"}', values: 0+100x60}
      - {series: 'balsa_gc_pause_seconds_bucket{job="balsa-nodes", instance="a", le="0.01"}', values: 0+1x60}
      - {series: 'balsa_gc_pause_seconds_bucket{job="balsa-nodes", instance="a", le="+Inf"}', values: 0+1x60}
      - {series: 'redis_aof_last_bgrewrite_status{job="balsa-nodes", instance="a"}', values: 1x60}
      - {series: 'redis_rdb_last_bgsave_status{job="balsa-nodes", instance="a"}', values: 1x60}
      - {series: 'redis_rejected_connections_total{job="balsa-nodes", instance="a"}', values: 7x60}
      - {series: 'redis_unexpected_error_replies{job="balsa-nodes", instance="a"}', values: 0x60}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 60m, exp_samples: []}

  - name: unhealthy cluster
    interval: 1m
    input_series:
      - {series: 'up{job="balsa-nodes", instance="c"}', values: 0x60}
      - {series: 'balsa_group_has_leader{job="balsa-nodes", instance="a", group="1"}', values: 0x60}
      - {series: 'balsa_group_leader_changes_total{job="balsa-nodes", instance="a", group="0"}', values: 0+1x60}
      - {series: 'balsa_follower_alive{job="balsa-nodes", instance="a", group="0", member="b"}', values: 1x60}
      - {series: 'balsa_follower_alive{job="balsa-nodes", instance="a", group="0", member="c"}', values: 0x60}
      - {series: 'balsa_follower_lag_entries{job="balsa-nodes", instance="a", group="0", member="c"}', values: 200000x60}
      - {series: 'balsa_fsync_seconds_bucket{job="balsa-nodes", instance="a", group="0", le="0.1"}', values: 0+90x60}
      - {series: 'balsa_fsync_seconds_bucket{job="balsa-nodes", instance="a", group="0", le="0.5"}', values: 0+100x60}
      - {series: 'balsa_fsync_seconds_bucket{job="balsa-nodes", instance="a", group="0", le="+Inf"}', values: 0+100x60}
      - {series: 'balsa_backup_failing{job="balsa-nodes", instance="a"}', values: 1x60}
      - {series: 'balsa_backup_last_timestamp_seconds{job="balsa-nodes", instance="a"}', values: -200000x60}
      - {series: 'balsa_disk_free_bytes{job="balsa-nodes", instance="a"}', values: 9000000000-150000000x60}
      - {series: 'balsa_disk_reserve_bytes{job="balsa-nodes", instance="a"}', values: 268435456x60}
      - {series: 'redis_memory_used_bytes{job="balsa-nodes", instance="a"}', values: 950x60}
      - {series: 'redis_memory_max_bytes{job="balsa-nodes", instance="a"}', values: 1000x60}
      - {series: 'balsa_certificate_expiry_timestamp_seconds{job="balsa-nodes", instance="a"}', values: 86400x60}
      - {series: 'balsa_group_healthy{job="balsa-nodes", instance="a", group="0"}', values: 0x60}
      - {series: 'balsa_request_seconds_bucket{job="balsa-nodes", instance="a", le="0.1"}', values: 0+90x60}
      - {series: 'balsa_request_seconds_bucket{job="balsa-nodes", instance="a", le="1"}', values: 0+100x60}
      - {series: 'balsa_request_seconds_bucket{job="balsa-nodes", instance="a", le="+Inf"}', values: 0+100x60}
      - {series: 'balsa_gc_pause_seconds_bucket{job="balsa-nodes", instance="a", le="0.1"}', values: 0+1x60}
      - {series: 'balsa_gc_pause_seconds_bucket{job="balsa-nodes", instance="a", le="1"}', values: 0+2x60}
      - {series: 'balsa_gc_pause_seconds_bucket{job="balsa-nodes", instance="a", le="+Inf"}', values: 0+2x60}
      - {series: 'redis_aof_last_bgrewrite_status{job="balsa-nodes", instance="a"}', values: 1x60}
      - {series: 'redis_rdb_last_bgsave_status{job="balsa-nodes", instance="a"}', values: 0x60}
      - {series: 'redis_rejected_connections_total{job="balsa-nodes", instance="a"}', values: 0+1x60}
      - {series: 'redis_unexpected_error_replies{job="balsa-nodes", instance="a"}', values: 0+1x60}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 59m
        exp_samples:
          - {labels: '{alertname="BalsaDown"}', value: 1}
          - {labels: '{alertname="BalsaGroupWithoutLeader"}', value: 1}
          - {labels: '{alertname="BalsaMemberMissing"}', value: 1}
          - {labels: '{alertname="BalsaOneFailureFromStop"}', value: 1}
          - {labels: '{alertname="BalsaFollowerBehind"}', value: 1}
          - {labels: '{alertname="BalsaLeaderChanges"}', value: 1}
          - {labels: '{alertname="BalsaBackupFails"}', value: 1}
          - {labels: '{alertname="BalsaSlowDisk"}', value: 1}
          - {labels: '{alertname="BalsaDiskFull"}', value: 1}
          - {labels: '{alertname="BalsaDiskFills"}', value: 1}
          - {labels: '{alertname="BalsaMemoryFull"}', value: 1}
          - {labels: '{alertname="BalsaCertificateEnds"}', value: 1}
          - {labels: '{alertname="BalsaReplicaIll"}', value: 1}
          - {labels: '{alertname="BalsaSlowRequests"}', value: 1}
          - {labels: '{alertname="BalsaLongPauses"}', value: 1}
          - {labels: '{alertname="BalsaSnapshotFails"}', value: 1}
          - {labels: '{alertname="BalsaClientsRefused"}', value: 1}
          - {labels: '{alertname="BalsaFault"}', value: 1}

  - name: no first backup, and a failed task
    interval: 1m
    input_series:
      - {series: 'balsa_backup_configured{job="balsa-nodes", instance="a"}', values: 1x70}
      - {series: 'balsa_backup_last_timestamp_seconds{job="balsa-nodes", instance="a"}', values: 0x70}
      - {series: 'balsa_background_failures_total{job="balsa-nodes", instance="a"}', values: 0x60 1x10}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 50m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 65m
        exp_samples:
          - {labels: '{alertname="BalsaBackupMissing"}', value: 1}
          - {labels: '{alertname="BalsaBackgroundFailure"}', value: 1}

  - name: no backup for days
    interval: 1h
    input_series:
      - {series: 'balsa_backup_last_timestamp_seconds{job="balsa-nodes", instance="a"}', values: 1x60}
      - {series: 'balsa_backup_last_timestamp_seconds{job="balsa-nodes", instance="b"}', values: 0x60}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 50h
        exp_samples:
          - {labels: '{alertname="BalsaBackupOld"}', value: 1}
