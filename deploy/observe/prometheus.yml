# Scrapes a local `balsa up`: prometheus --config.file=deploy/observe/prometheus.yml
# For other deployments, list the nodes' http-port. If passwords are set, add a user with permission to run INFO.
global:
  scrape_interval: 15s
rule_files: [../helm/balsa/files/alerts.yaml]
scrape_configs:
  - job_name: balsa
    # basic_auth: {username: prometheus, password_file: password}
    static_configs:
      - targets: ['127.0.0.1:6579', '127.0.0.1:6580', '127.0.0.1:6581', '127.0.0.1:6582']
