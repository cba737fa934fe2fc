apiVersion: 1
providers:
  - name: Patchbay
    type: file
    options:
      path: /etc/grafana/dashboards
