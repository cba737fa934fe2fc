{{- with .Values.metrics.existingSecret }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "patchbay.name" $ }}
  labels:
    {{- include "patchbay.labels" $ | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "patchbay.selector" $ | nindent 6 }}
  podMetricsEndpoints:
    - port: admin
      scheme: {{ lower $.Values.probeScheme }}
      basicAuth:
        username: {name: {{ . | quote }}, key: username}
        password: {name: {{ . | quote }}, key: password}
      # The shipped alert rules expect this job name.
      relabelings:
        - {action: replace, targetLabel: job, replacement: patchbay}
{{- end }}
