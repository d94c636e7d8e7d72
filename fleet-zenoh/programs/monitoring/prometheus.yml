# List every orchestrator. Robots and routers are optional: the orchestrators have their health too.
global:
  scrape_interval: 5s
  evaluation_interval: 5s
rule_files: [alerts.yml]
scrape_configs:
  - job_name: fleet
    static_configs:
      - targets: ["127.0.0.1:9464"]
