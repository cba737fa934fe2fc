# Prometheus alert rules for Patchbay. They expect the job name "patchbay". See docs/guides/observability.md.
groups:
  - name: patchbay
    rules:
      - alert: PatchbayNodeDown
        expr: up{job="patchbay"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'Prometheus cannot scrape {{ $labels.instance }}'

      - alert: PatchbayNodeError
        expr: patchbay_problem_info{severity!="warning"} == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} reports {{ $labels.kind }}; run "patchbay status" there'

      - alert: PatchbayNodeWarning
        expr: patchbay_problem_info{severity="warning", kind!="data_unreplicated"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} reports {{ $labels.kind }}; run "patchbay status" there'

      - alert: PatchbayClusterPartitioned
        expr: patchbay_cluster_partitioned == 1 or patchbay_cluster_isolated == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} is cut off from most of the cluster'

      - alert: PatchbayDataUnreplicated
        expr: patchbay_problem_info{kind="data_unreplicated"} == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: 'Acknowledged data exists only on the disk of {{ $labels.instance }}; run "patchbay cluster safe"'

      - alert: PatchbayMemoryBudgetHigh
        expr: patchbay_memory_bytes / patchbay_memory_limit_bytes > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its memory budget'

      - alert: PatchbayFileDescriptorsLow
        expr: process_open_fds{job="patchbay"} / process_max_fds > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors'

      - alert: PatchbayEventLoopBlocked
        expr: increase(patchbay_event_loop_blocked_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: 'An event loop of {{ $labels.instance }} was blocked; the log names the bundle'

      - alert: PatchbayInternalErrors
        expr: increase(patchbay_internal_errors_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} closed sessions after internal errors; see the log'

      - alert: PatchbayCallErrorsHigh
        expr: |
          sum by (realm) (rate(patchbay_call_duration_seconds_count{outcome="error"}[5m]))
          / sum by (realm) (rate(patchbay_call_duration_seconds_count[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value | humanizePercentage }} of the calls in realm {{ $labels.realm }} fail'

      - alert: PatchbayCallLatencyHigh
        expr: histogram_quantile(0.99, sum by (realm, le) (rate(patchbay_call_duration_seconds_bucket[5m]))) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'The p99 call latency in realm {{ $labels.realm }} is {{ $value | humanizeDuration }}'

      - alert: PatchbayEventsDropped
        expr: rate(patchbay_events_dropped_total[5m]) > 0 or rate(patchbay_cluster_events_dropped_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} drops events because subscribers or other nodes are too slow'

      - alert: PatchbayLoginFailuresHigh
        expr: sum by (realm) (rate(patchbay_login_duration_seconds_count{outcome="failure"}[5m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value | humanize }} logins per second fail in realm {{ $labels.realm }}; search the log for "Login failed"'

      - alert: PatchbayGatewayErrorsHigh
        expr: |
          sum by (api) (rate(patchbay_gateway_responses_total{status="5xx"}[5m]))
          / sum by (api) (rate(patchbay_gateway_responses_total[5m])) > 0.05
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value | humanizePercentage }} of the requests for API {{ $labels.api }} fail; search the log for "Upstream request failed"'

      - alert: PatchbayDiskFilling
        expr: predict_linear(patchbay_disk_free_bytes[1h], 4 * 3600) < patchbay_disk_reserve_bytes
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.disk }} on {{ $labels.instance }} will be full within four hours'

      - alert: PatchbayDiskRefusals
        expr: increase(patchbay_disk_refused_total[10m]) > 0
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} refused events of realm {{ $labels.realm }}, because {{ $labels.disk }} had no room or did not respond'

      - alert: PatchbayDiskDamage
        expr: increase(patchbay_disk_damage_incidents_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} found damaged {{ $labels.kind }} data; check the disk even if the data was repaired'

      - alert: PatchbayBridgeBacklog
        expr: patchbay_bridge_oldest_event_age_seconds > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The oldest event of mapping {{ $labels.mapping }} on {{ $labels.instance }} has waited {{ $value | humanizeDuration }}'

      - alert: PatchbayBridgeDeadLetters
        expr: patchbay_bridge_dead_letters > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Mapping {{ $labels.mapping }} on {{ $labels.instance }} has {{ $value }} dead letters'

      - alert: PatchbayBridgeDataLoss
        expr: sum by (mapping, reason) (increase(patchbay_bridge_dropped_total[10m])) > 0
        labels: {severity: critical}
        annotations:
          summary: 'Mapping {{ $labels.mapping }} dropped events, reason: {{ $labels.reason }}'
