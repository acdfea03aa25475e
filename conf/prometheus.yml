# Watches the three nodes of `memdi local`: prometheus --config.file=conf/prometheus.yml
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - prometheus-alerts.yml

scrape_configs:
  - job_name: memdi
    static_configs:
      - targets: ["127.0.0.1:3001", "127.0.0.1:3002", "127.0.0.1:3003"]
    # If the cluster has users, use one with the role monitor:
    #basic_auth: { username: prometheus, password_file: secret.txt }
    # With TLS:
    #scheme: https
    #tls_config: { ca_file: ca.crt }
  # If you run `memdi archive --metrics 9381`:
  #- { job_name: memdi-archive, static_configs: [{ targets: ["127.0.0.1:9381"] }] }
  # If you run `memdi standby --metrics 9382`:
  #- { job_name: memdi-standby, static_configs: [{ targets: ["127.0.0.1:9382"] }] }
