# For a Prometheus beside `balsa up`: prometheus --config.file=deploy/observe/prometheus.yml
# Elsewhere: the nodes' http-port, and with passwords a user who may run INFO.
global:
  scrape_interval: 15s
rule_files: [alerts.yaml]
scrape_configs:
  - job_name: balsa
    # basic_auth: {username: prometheus, password_file: password}
    static_configs:
      - targets: ['127.0.0.1:6579', '127.0.0.1:6580', '127.0.0.1:6581', '127.0.0.1:6582']
