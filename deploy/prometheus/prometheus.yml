# Scrapes Caucus and evaluates its alerts. See docs/guides/monitor.md.

global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - caucus_alerts.yml

alerting:
  alertmanagers:
    - static_configs:
        - targets: ["127.0.0.1:9093"]

scrape_configs:
  # One job per cluster. The alert rules require a name that starts with "caucus".
  - job_name: caucus
    # Use https if the token would cross a network that you do not trust.
    scheme: http
    authorization:
      # A copy of the nodes' --metrics-token-file.
      credentials_file: caucus.token
    static_configs:
      # List every node. A load balancer would mix their counters.
      - targets: ["127.0.0.1:8080"]
