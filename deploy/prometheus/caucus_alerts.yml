# Caucus alert rules. The runbooks are in docs/guides/monitor.md.
# critical: users may be unable to chat. warning: act within a working day.

groups:
  # The nodes evaluate the health checks. These rules report those that fail.
  - name: caucus-health-checks
    rules:
      - alert: CaucusStatusCritical
        expr: max by (job, check, node) (caucus_health_check{severity="critical"}) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The health check {{ $labels.check }} fails in {{ $labels.job }}{{ with $labels.node }}, on node {{ . }}{{ end }}."
          runbook: docs/reference/health_checks.md#{{ $labels.check }}

      - alert: CaucusStatusWarning
        expr: max by (job, check, node) (caucus_health_check{severity="warning",check!="rebalancing"}) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The health check {{ $labels.check }} fails in {{ $labels.job }}{{ with $labels.node }}, on node {{ . }}{{ end }}."
          runbook: docs/reference/health_checks.md#{{ $labels.check }}

      # Moving replicas is normal after a node has joined or left.
      - alert: CaucusStatusWarning
        expr: max by (job, check, node) (caucus_health_check{check="rebalancing"}) == 1
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} has been rebalancing for an hour."
          runbook: docs/reference/health_checks.md#{{ $labels.check }}

  # What a node cannot see: its own absence, a trend, and backups that nobody has scheduled.
  - name: caucus
    rules:
      - alert: CaucusDown
        expr: max by (job) (up{job=~"caucus.*"}) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Prometheus cannot scrape any node of {{ $labels.job }}."
          runbook: docs/guides/monitor.md#caucusdown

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

      - alert: CaucusNodeRestarting
        expr: changes(process_start_time_seconds{job=~"caucus.*"}[30m]) > 2
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has restarted {{ $value }} times in 30 minutes."
          runbook: docs/guides/monitor.md#caucusnoderestarting

      - alert: CaucusDiskFillingUp
        expr: |
          predict_linear(caucus_disk_free_bytes[6h], 24 * 3600) < caucus_disk_min_free_bytes
          and caucus_disk_free_bytes < 0.4 * caucus_disk_size_bytes
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.instance }} will be full within a day."
          runbook: docs/guides/monitor.md#caucusdiskfillingup

      - alert: CaucusBackupMissing
        expr: |
          time() - max by (job) (max_over_time(caucus_last_backup_timestamp_seconds[26h])) > 26 * 3600
          unless max by (job) (caucus_backup_interval_seconds) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} has no scheduled backups, and no manual backup from the last 26 hours."
          runbook: docs/guides/monitor.md#caucusbackupmissing
