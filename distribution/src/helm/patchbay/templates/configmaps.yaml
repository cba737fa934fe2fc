apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "patchbay.name" . }}
  labels:
    {{- include "patchbay.labels" . | nindent 4 }}
data:
  {{- range $name, $content := .Values.config }}
  {{ $name | quote }}: {{ kindIs "string" $content | ternary $content (toPrettyJson $content) | toJson }}
  {{- end }}
---
# Every pod is listed, so that empty nodes never initialize a second cluster while a node with data is stopped. The
# nodes reread this file, so scaling restarts no pod.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "patchbay.name" . }}-seeds
  labels:
    {{- include "patchbay.labels" . | nindent 4 }}
data:
  seeds: |
    {{- range until (int .Values.replicaCount) }}
    {{ include "patchbay.name" $ }}-{{ . }}.{{ include "patchbay.domain" $ }}
    {{- end }}
