global:
  scrape_interval: 10s

rule_files: [patchbay-alerts.yml]

scrape_configs:
  - job_name: patchbay
    # Without a login, the metrics have no realm names. In production, use a user that can do nothing else; see
    # docs/guides/observability.md.
    basic_auth:
      username: admin
      password_file: /run/secrets/admin-password
    static_configs:
      - targets: ["node1:18081", "node2:18081", "node3:18081"]
