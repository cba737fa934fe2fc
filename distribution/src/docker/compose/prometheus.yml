global:
  scrape_interval: 10s

rule_files: [patchbay-alerts.yml]

scrape_configs:
  - job_name: patchbay
    static_configs:
      - targets: ["node1:18081", "node2:18081", "node3:18081"]
