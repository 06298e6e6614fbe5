# Run with: promtool test rules caucus_alerts_test.yml
# Each test lists every alert that must fire. The other input series are near misses.

rule_files:
  - caucus_alerts.yml

evaluation_interval: 5m

tests:
  - name: CaucusStatusCritical fires once for all nodes, and ignores an election
    interval: 1m
    input_series:
      - { series: 'caucus_health_check{job="caucus", instance="a", check="no_quorum", severity="critical"}', values: "1x9" }
      - { series: 'caucus_health_check{job="caucus", instance="b", check="no_quorum", severity="critical"}', values: "1x9" }
      - { series: 'caucus_health_check{job="caucus", instance="a", check="no_leader", severity="critical"}', values: "0x4 1 0" }
      - { series: 'caucus_health_check{job="caucus", instance="a", check="node_down", severity="warning"}', values: "1x9" }
    promql_expr_test:
      - expr: count by (job, check) (ALERTS{alertname="CaucusStatusCritical", alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{job="caucus", check="no_quorum"}', value: 1 }

  - name: CaucusStatusWarning names the node, ignores advice, and gives rebalancing an hour
    interval: 1m
    input_series:
      - { series: 'caucus_health_check{job="caucus", check="disk_slow", severity="warning", node="2"}', values: "1x30" }
      - { series: 'caucus_health_check{job="caucus", check="rebalancing", severity="warning"}', values: "1x70" }
      - { series: 'caucus_health_check{job="caucus", check="no_file_store", severity="ok"}', values: "1x70" }
    promql_expr_test:
      - expr: count by (check, node) (ALERTS{alertname="CaucusStatusWarning", alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{check="disk_slow", node="2"}', value: 1 }
      - expr: count by (check, node) (ALERTS{alertname="CaucusStatusWarning", alertstate="firing"})
        eval_time: 65m
        exp_samples:
          - { labels: '{check="rebalancing"}', value: 1 }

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

  - name: CaucusDiskFillingUp fires only for rapidly shrinking free space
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
          - { labels: '{job="caucus", instance="b"}', value: 1 }

  - name: CaucusBackupMissing counts a backup by a node that is now down
    interval: 1h
    input_series:
      - { series: 'caucus_last_backup_timestamp_seconds{job="caucus", instance="a"}', values: "0x28" }
      - { series: 'caucus_last_backup_timestamp_seconds{job="caucus-well", instance="c"}', values: "0x28" }
      - { series: 'caucus_last_backup_timestamp_seconds{job="caucus-well", instance="d"}', values: "0x9 36000" }
      - { series: 'caucus_last_backup_timestamp_seconds{job="caucus-scheduled", instance="e"}', values: "0x28" }
      - { series: 'caucus_backup_interval_seconds{job="caucus-scheduled", instance="e"}', values: "60x28" }
    promql_expr_test:
      - expr: count by (job, instance) (ALERTS{alertname="CaucusBackupMissing", alertstate="firing"})
        eval_time: 28h
        exp_samples:
          - { labels: '{job="caucus"}', value: 1 }
