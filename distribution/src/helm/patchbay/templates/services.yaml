apiVersion: v1
kind: Service
metadata:
  name: {{ include "patchbay.name" . }}
  labels:
    {{- include "patchbay.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector:
    {{- include "patchbay.selector" . | nindent 4 }}
  ports:
    - {name: http, port: 18080, targetPort: http}
    - {name: rawsocket, port: 18082, targetPort: rawsocket}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "patchbay.name" . }}-nodes
  labels:
    {{- include "patchbay.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # A node becomes ready only after it has found the others.
  publishNotReadyAddresses: true
  selector:
    {{- include "patchbay.selector" . | nindent 4 }}
  ports:
    - {name: cluster, port: 18086, targetPort: cluster}
    - {name: admin, port: 18081, targetPort: admin}
