# Caucus alert rules. The runbooks are in docs/guides/monitor.md.
# critical: users may be unable to chat. warning: act within a working day.

groups:
  - name: caucus
    rules:
      - alert: CaucusDown
        expr: max by (job) (up{job=~"caucus.*"}) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Prometheus cannot scrape any node of {{ $labels.job }}."
          runbook: docs/guides/monitor.md#caucusdown

      - alert: CaucusStatusCritical
        expr: caucus_health == 2 or caucus_ready_shards < 64
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} reports unavailable shards, a failing moderation webhook, or another cluster with the same name."
          runbook: docs/guides/monitor.md#caucusstatuscritical

      - alert: CaucusWritesRefused
        expr: caucus_writes_refused == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is rejecting writes, because its disk is almost full."
          runbook: docs/guides/monitor.md#caucuswritesrefused

      - alert: CaucusDiskStalled
        expr: caucus_oldest_pending_write_seconds >= 10
        labels: { severity: critical }
        annotations:
          summary: "A disk write on {{ $labels.instance }} has been pending for {{ $value | humanizeDuration }}."
          runbook: docs/guides/monitor.md#caucusdiskstalled

      - alert: CaucusServerErrors
        expr: |
          sum by (job) (rate(caucus_command_errors_total{code=~"internal|timeout|unavailable"}[5m]))
          / sum by (job) (rate(caucus_command_duration_seconds_count[5m])) > 0.01
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value | humanizePercentage }} of commands in {{ $labels.job }} fail with server errors."
          runbook: docs/guides/monitor.md#caucusservererrors

      - alert: CaucusNotScraped
        expr: absent(up{job=~"caucus.*"})
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Prometheus has no job whose name begins with caucus."
          runbook: docs/guides/monitor.md#caucusnotscraped

      - alert: CaucusNodeDown
        expr: up{job=~"caucus.*"} == 0 and on (job) up == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}."
          runbook: docs/guides/monitor.md#caucusnodedown

      - alert: CaucusSurvivesNoFailure
        expr: max by (job) (caucus_survivable_node_failures) == 0 and on (job) caucus_link_up
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} has no fault tolerance: one more node failure may cause an outage."
          runbook: docs/guides/monitor.md#caucussurvivesnofailure

      - alert: CaucusStatusWarning
        expr: min by (job) (caucus_health) == 1
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "The health status of {{ $labels.job }} has been WARNING for an hour."
          runbook: docs/guides/monitor.md#caucusstatuswarning

      - alert: CaucusNodeRestarting
        expr: changes(process_start_time_seconds{job=~"caucus.*"}[30m]) > 2
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has restarted {{ $value }} times in 30 minutes."
          runbook: docs/guides/monitor.md#caucusnoderestarting

      - alert: CaucusLinkDown
        expr: caucus_link_up == 0 and on (job) min by (job) (up) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot reach node {{ $labels.peer }}."
          runbook: docs/guides/monitor.md#caucuslinkdown

      - alert: CaucusSlowDelivery
        expr: histogram_quantile(0.99, sum by (job, le) (rate(caucus_delivery_duration_seconds_bucket[5m]))) > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The p99 message delivery latency in {{ $labels.job }} is {{ $value | humanizeDuration }}."
          runbook: docs/guides/monitor.md#caucusslowdelivery

      - alert: CaucusOverloaded
        expr: rate(caucus_sends_refused_total[5m]) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is overloaded and is rejecting messages."
          runbook: docs/guides/monitor.md#caucusoverloaded

      - alert: CaucusSlowDisk
        expr: histogram_quantile(0.99, rate(caucus_log_writer_batch_duration_seconds_bucket[5m])) > 0.25
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The p99 Raft log write latency on {{ $labels.instance }} is {{ $value | humanizeDuration }}."
          runbook: docs/guides/monitor.md#caucusslowdisk

      - alert: CaucusDiskFillingUp
        expr: |
          caucus_disk_free_bytes < 3 * caucus_disk_min_free_bytes
          or (predict_linear(caucus_disk_free_bytes[6h], 24 * 3600) < caucus_disk_min_free_bytes
              and caucus_disk_free_bytes < 0.4 * caucus_disk_size_bytes)
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.instance }} will soon be full."
          runbook: docs/guides/monitor.md#caucusdiskfillingup

      - alert: CaucusManyConnections
        expr: caucus_connections / caucus_connections_max > 0.8
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is at {{ $value | humanizePercentage }} of its connection limit."
          runbook: docs/guides/monitor.md#caucusmanyconnections

      - alert: CaucusFileStoreFailing
        expr: caucus_file_store_failing == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot use the file store."
          runbook: docs/guides/monitor.md#caucusfilestorefailing

      - alert: CaucusCertificateExpiring
        expr: caucus_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.instance }} has expired or expires within 14 days."
          runbook: docs/guides/monitor.md#caucuscertificateexpiring

      - alert: CaucusBackupMissing
        expr: time() - max by (job) (max_over_time(caucus_last_backup_timestamp_seconds[26h])) > 26 * 3600
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} has no complete backup from the last 26 hours."
          runbook: docs/guides/monitor.md#caucusbackupmissing

      - alert: CaucusWebhookBehind
        expr: max by (job) (caucus_webhook_lag_seconds) > 900
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A webhook of {{ $labels.job }} is {{ $value | humanizeDuration }} behind."
          runbook: docs/guides/monitor.md#caucuswebhookbehind

      - alert: CaucusPushesFailing
        expr: |
          sum by (job) (increase(caucus_pushes_given_up_total[1h]))
          > 5 + 0.1 * sum by (job) (increase(caucus_pushes_sent_total[1h]))
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Many push notifications from {{ $labels.job }} are undeliverable."
          runbook: docs/guides/monitor.md#caucuspushesfailing

      - alert: CaucusPurgeStuck
        expr: caucus_purge_pending_shards > 0
        for: 6h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has not finished purging deleted text after 6 hours."
          runbook: docs/guides/monitor.md#caucuspurgestuck

      - alert: CaucusInvariantBroken
        expr: caucus_invariant_failures_total > 0
        labels: { severity: warning }
        annotations:
          summary: "An assertion has failed on {{ $labels.instance }}."
          runbook: docs/guides/monitor.md#caucusinvariantbroken

      - alert: CaucusUpgradeUnfinished
        expr: max by (job) (caucus_supported_cluster_version) > max by (job) (caucus_cluster_version)
        for: 3d
        labels: { severity: warning }
        annotations:
          summary: "The upgrade of {{ $labels.job }} has not been finished."
          runbook: docs/guides/monitor.md#caucusupgradeunfinished
