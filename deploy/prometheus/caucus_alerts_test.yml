# Run with: promtool test rules caucus_alerts_test.yml
# Each test lists every alert that must fire. The other input series are near misses.

rule_files:
  - caucus_alerts.yml

evaluation_interval: 5m

tests:
  - name: CaucusDown needs all nodes to be down
    interval: 1m
    input_series:
      - { series: 'up{job="caucus", instance="a"}', values: "0x9" }
      - { series: 'up{job="caucus", instance="b"}', values: "0x9" }
      - { series: 'up{job="caucus-well", instance="c"}', values: "0x9" }
      - { series: 'up{job="caucus-well", instance="d"}', values: "1x9" }
      - { series: 'up{job="other"}', values: "0x9" }
    promql_expr_test:
      - expr: count by (job, instance) (ALERTS{alertname="CaucusDown", alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{job="caucus"}', value: 1 }

  - name: CaucusStatusCritical ignores an election
    interval: 1m
    input_series:
      - { series: 'caucus_health{job="caucus", instance="a"}', values: "2x9" }
      - { series: 'caucus_ready_shards{job="caucus", instance="b"}', values: "64x4 40 64" }
    promql_expr_test:
      - expr: count by (job, instance) (ALERTS{alertname="CaucusStatusCritical", alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{job="caucus", instance="a"}', value: 1 }

  - name: CaucusWritesRefused fires only for the node with a full disk
    interval: 1m
    input_series:
      - { series: 'caucus_writes_refused{job="caucus", instance="a"}', values: "1x9" }
      - { series: 'caucus_writes_refused{job="caucus", instance="b"}', values: "0x9" }
    promql_expr_test:
      - expr: count by (job, instance) (ALERTS{alertname="CaucusWritesRefused", alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{job="caucus", instance="a"}', value: 1 }

  - name: CaucusDiskStalled fires at once, and ignores slow writes that finish
    interval: 1m
    input_series:
      - { series: 'caucus_oldest_pending_write_seconds{job="caucus", instance="a"}', values: "0x4 10" }
      - { series: 'caucus_oldest_pending_write_seconds{job="caucus", instance="b"}', values: "9x5" }
    promql_expr_test:
      - expr: count by (job, instance) (ALERTS{alertname="CaucusDiskStalled", alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{job="caucus", instance="a"}', value: 1 }

  - name: CaucusServerErrors ignores client errors
    interval: 1m
    input_series:
      - { series: 'caucus_command_errors_total{job="caucus", instance="a", code="timeout"}', values: "0+2x30" }
      - { series: 'caucus_command_errors_total{job="caucus-well", instance="c", code="forbidden"}', values: "0+50x30" }
      - { series: 'caucus_command_duration_seconds_count{job="caucus", instance="a"}', values: "0+100x30" }
      - { series: 'caucus_command_duration_seconds_count{job="caucus-well", instance="c"}', values: "0+100x30" }
    promql_expr_test:
      - expr: count by (job, instance) (ALERTS{alertname="CaucusServerErrors", alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{job="caucus"}', value: 1 }

  - name: CaucusNotScraped ignores other jobs
    interval: 1m
    input_series:
      - { series: 'up{job="chat"}', values: "1x10" }
    promql_expr_test:
      - expr: count by (job, instance) (ALERTS{alertname="CaucusNotScraped", alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{}', value: 1 }

  - name: CaucusNodeDown does not fire when the whole cluster is down
    interval: 1m
    input_series:
      - { series: 'up{job="caucus", instance="a"}', values: "0x9" }
      - { series: 'up{job="caucus", instance="b"}', values: "1x9" }
      - { series: 'up{job="caucus-well", instance="c"}', values: "0x9" }
    promql_expr_test:
      - expr: count by (job, instance) (ALERTS{alertname="CaucusNodeDown", alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{job="caucus", instance="a"}', value: 1 }

  - name: CaucusSurvivesNoFailure ignores a single node
    interval: 1m
    input_series:
      - { series: 'caucus_survivable_node_failures{job="caucus", instance="a"}', values: "0x20" }
      - { series: 'caucus_link_up{job="caucus", instance="a"}', values: "0x20" }
      - { series: 'caucus_survivable_node_failures{job="caucus-well", instance="c"}', values: "0x20" }
    promql_expr_test:
      - expr: count by (job, instance) (ALERTS{alertname="CaucusSurvivesNoFailure", alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{job="caucus"}', value: 1 }

  - name: CaucusStatusWarning ignores a cluster that has healed
    interval: 1m
    input_series:
      - { series: 'caucus_health{job="caucus", instance="a"}', values: "1x65" }
      - { series: 'caucus_health{job="caucus-well", instance="c"}', values: "1x30 0x35" }
    promql_expr_test:
      - expr: count by (job, instance) (ALERTS{alertname="CaucusStatusWarning", alertstate="firing"})
        eval_time: 65m
        exp_samples:
          - { labels: '{job="caucus"}', value: 1 }

  - name: CaucusNodeRestarting ignores an upgrade and its rollback
    interval: 1m
    input_series:
      - { series: 'process_start_time_seconds{job="caucus", instance="a"}', values: "1 2 3 4 4" }
      - { series: 'process_start_time_seconds{job="caucus", instance="b"}', values: "1 2 3 3 3" }
    promql_expr_test:
      - expr: count by (job, instance) (ALERTS{alertname="CaucusNodeRestarting", alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{job="caucus", instance="a"}', value: 1 }

  - name: CaucusLinkDown does not fire when a node is down
    interval: 1m
    input_series:
      - { series: 'caucus_link_up{job="caucus", instance="a"}', values: "0x10" }
      - { series: 'caucus_link_up{job="caucus-well", instance="c"}', values: "0x10" }
      - { series: 'up{job="caucus", instance="a"}', values: "1x10" }
      - { series: 'up{job="caucus-well", instance="c"}', values: "1x10" }
      - { series: 'up{job="caucus-well", instance="d"}', values: "0x10" }
    promql_expr_test:
      - expr: count by (job, instance) (ALERTS{alertname="CaucusLinkDown", alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{job="caucus", instance="a"}', value: 1 }

  - name: CaucusSlowDelivery ignores one slow delivery in a thousand
    interval: 1m
    input_series:
      - { series: 'caucus_delivery_duration_seconds_bucket{job="caucus", instance="a", le="0.512"}', values: "0+90x30" }
      - { series: 'caucus_delivery_duration_seconds_bucket{job="caucus", instance="a", le="2.048"}', values: "0+100x30" }
      - { series: 'caucus_delivery_duration_seconds_bucket{job="caucus", instance="a", le="+Inf"}', values: "0+100x30" }
      - { series: 'caucus_delivery_duration_seconds_bucket{job="caucus-well", instance="c", le="0.512"}', values: "0+999x30" }
      - { series: 'caucus_delivery_duration_seconds_bucket{job="caucus-well", instance="c", le="2.048"}', values: "0+1000x30" }
      - { series: 'caucus_delivery_duration_seconds_bucket{job="caucus-well", instance="c", le="+Inf"}', values: "0+1000x30" }
    promql_expr_test:
      - expr: count by (job, instance) (ALERTS{alertname="CaucusSlowDelivery", alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{job="caucus"}', value: 1 }

  - name: CaucusOverloaded ignores one burst
    interval: 1m
    input_series:
      - { series: 'caucus_sends_refused_total{job="caucus", instance="a"}', values: "0+5x30" }
      - { series: 'caucus_sends_refused_total{job="caucus", instance="b"}', values: "0x17 900x9" }
    promql_expr_test:
      - expr: count by (job, instance) (ALERTS{alertname="CaucusOverloaded", alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{job="caucus", instance="a"}', value: 1 }

  - name: CaucusSlowDisk ignores one slow write in a thousand
    interval: 1m
    input_series:
      - { series: 'caucus_log_writer_batch_duration_seconds_bucket{job="caucus", instance="a", le="0.131072"}', values: "0+90x30" }
      - { series: 'caucus_log_writer_batch_duration_seconds_bucket{job="caucus", instance="a", le="0.524288"}', values: "0+100x30" }
      - { series: 'caucus_log_writer_batch_duration_seconds_bucket{job="caucus", instance="a", le="+Inf"}', values: "0+100x30" }
      - { series: 'caucus_log_writer_batch_duration_seconds_bucket{job="caucus", instance="b", le="0.131072"}', values: "0+999x30" }
      - { series: 'caucus_log_writer_batch_duration_seconds_bucket{job="caucus", instance="b", le="0.524288"}', values: "0+1000x30" }
      - { series: 'caucus_log_writer_batch_duration_seconds_bucket{job="caucus", instance="b", le="+Inf"}', values: "0+1000x30" }
    promql_expr_test:
      - expr: count by (job, instance) (ALERTS{alertname="CaucusSlowDisk", alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{job="caucus", instance="a"}', value: 1 }

  - name: CaucusDiskFillingUp fires for low and for rapidly shrinking free space
    interval: 5m
    input_series:
      - { series: 'caucus_disk_free_bytes{job="caucus", instance="a"}', values: "25x12" }
      - { series: 'caucus_disk_free_bytes{job="caucus", instance="b"}', values: "390-5x12" }
      - { series: 'caucus_disk_free_bytes{job="caucus-well", instance="c"}', values: "100x12" }
      - { series: 'caucus_disk_min_free_bytes{job="caucus", instance="a"}', values: "10x12" }
      - { series: 'caucus_disk_min_free_bytes{job="caucus", instance="b"}', values: "10x12" }
      - { series: 'caucus_disk_min_free_bytes{job="caucus-well", instance="c"}', values: "10x12" }
      - { series: 'caucus_disk_size_bytes{job="caucus", instance="a"}', values: "1000x12" }
      - { series: 'caucus_disk_size_bytes{job="caucus", instance="b"}', values: "1000x12" }
      - { series: 'caucus_disk_size_bytes{job="caucus-well", instance="c"}', values: "1000x12" }
    promql_expr_test:
      - expr: count by (job, instance) (ALERTS{alertname="CaucusDiskFillingUp", alertstate="firing"})
        eval_time: 1h
        exp_samples:
          - { labels: '{job="caucus", instance="a"}', value: 1 }
          - { labels: '{job="caucus", instance="b"}', value: 1 }

  - name: CaucusManyConnections is relative to each node's connection limit
    interval: 1m
    input_series:
      - { series: 'caucus_connections{job="caucus", instance="a"}', values: "900x20" }
      - { series: 'caucus_connections{job="caucus", instance="b"}', values: "900x20" }
      - { series: 'caucus_connections_max{job="caucus", instance="a"}', values: "1024x20" }
      - { series: 'caucus_connections_max{job="caucus", instance="b"}', values: "4096x20" }
    promql_expr_test:
      - expr: count by (job, instance) (ALERTS{alertname="CaucusManyConnections", alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{job="caucus", instance="a"}', value: 1 }

  - name: CaucusFileStoreFailing ignores a short failure
    interval: 1m
    input_series:
      - { series: 'caucus_file_store_failing{job="caucus", instance="a"}', values: "1x10" }
      - { series: 'caucus_file_store_failing{job="caucus", instance="b"}', values: "0x8 1 1" }
    promql_expr_test:
      - expr: count by (job, instance) (ALERTS{alertname="CaucusFileStoreFailing", alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{job="caucus", instance="a"}', value: 1 }

  - name: CaucusCertificateExpiring fires at 13 days, not at 15
    interval: 1m
    input_series:
      - { series: 'caucus_certificate_expiry_timestamp_seconds{job="caucus", instance="a"}', values: "1123200x20" }
      - { series: 'caucus_certificate_expiry_timestamp_seconds{job="caucus", instance="b"}', values: "1296000x20" }
    promql_expr_test:
      - expr: count by (job, instance) (ALERTS{alertname="CaucusCertificateExpiring", alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{job="caucus", instance="a"}', value: 1 }

  - name: CaucusBackupMissing counts a backup by a node that is now down
    interval: 1h
    input_series:
      - { series: 'caucus_last_backup_timestamp_seconds{job="caucus", instance="a"}', values: "0x28" }
      - { series: 'caucus_last_backup_timestamp_seconds{job="caucus-well", instance="c"}', values: "0x28" }
      - { series: 'caucus_last_backup_timestamp_seconds{job="caucus-well", instance="d"}', values: "0x9 36000" }
    promql_expr_test:
      - expr: count by (job, instance) (ALERTS{alertname="CaucusBackupMissing", alertstate="firing"})
        eval_time: 28h
        exp_samples:
          - { labels: '{job="caucus"}', value: 1 }

  - name: CaucusWebhookBehind ignores the normal lag
    interval: 1m
    input_series:
      - { series: 'caucus_webhook_lag_seconds{job="caucus", instance="a"}', values: "0+60x30" }
      - { series: 'caucus_webhook_lag_seconds{job="caucus-well", instance="c"}', values: "5x30" }
    promql_expr_test:
      - expr: count by (job, instance) (ALERTS{alertname="CaucusWebhookBehind", alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - { labels: '{job="caucus"}', value: 1 }

  - name: CaucusPushesFailing ignores a low failure rate
    interval: 5m
    input_series:
      - { series: 'caucus_pushes_given_up_total{job="caucus", instance="a"}', values: "0+5x12" }
      - { series: 'caucus_pushes_given_up_total{job="caucus-well", instance="c"}', values: "0+5x12" }
      - { series: 'caucus_pushes_sent_total{job="caucus", instance="a"}', values: "0x12" }
      - { series: 'caucus_pushes_sent_total{job="caucus-well", instance="c"}', values: "0+100x12" }
    promql_expr_test:
      - expr: count by (job, instance) (ALERTS{alertname="CaucusPushesFailing", alertstate="firing"})
        eval_time: 1h
        exp_samples:
          - { labels: '{job="caucus"}', value: 1 }

  - name: CaucusPurgeStuck ignores a purge that takes a few hours
    interval: 5m
    input_series:
      - { series: 'caucus_purge_pending_shards{job="caucus", instance="a"}', values: "2x80" }
      - { series: 'caucus_purge_pending_shards{job="caucus", instance="b"}', values: "0x50 64x30" }
    promql_expr_test:
      - expr: count by (job, instance) (ALERTS{alertname="CaucusPurgeStuck", alertstate="firing"})
        eval_time: 370m
        exp_samples:
          - { labels: '{job="caucus", instance="a"}', value: 1 }

  - name: CaucusInvariantBroken also reports a failure before the first scrape
    interval: 5m
    input_series:
      - { series: 'caucus_invariant_failures_total{job="caucus", instance="a"}', values: "1x4" }
      - { series: 'caucus_invariant_failures_total{job="caucus", instance="b"}', values: "0x4" }
    promql_expr_test:
      - expr: count by (job, instance) (ALERTS{alertname="CaucusInvariantBroken", alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{job="caucus", instance="a"}', value: 1 }

  - name: CaucusUpgradeUnfinished allows three days for a rollback
    interval: 5m
    input_series:
      - { series: 'caucus_supported_cluster_version{job="caucus", instance="a"}', values: "3x880" }
      - { series: 'caucus_supported_cluster_version{job="caucus-well", instance="c"}', values: "2x100 3x780" }
      - { series: 'caucus_cluster_version{job="caucus", instance="a"}', values: "2x880" }
      - { series: 'caucus_cluster_version{job="caucus-well", instance="c"}', values: "2x880" }
    promql_expr_test:
      - expr: count by (job, instance) (ALERTS{alertname="CaucusUpgradeUnfinished", alertstate="firing"})
        eval_time: 73h
        exp_samples:
          - { labels: '{job="caucus"}', value: 1 }
