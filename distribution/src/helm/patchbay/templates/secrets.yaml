{{- /* Generated Secrets are reused on upgrades. Like the volumes, they remain after `helm uninstall`.
They are immutable, because `lookup` finds nothing for tools that only render the chart, and a new CA would split the cluster. */}}
{{- if not .Values.admin.existingSecret }}
{{- $name := include "patchbay.adminSecret" . }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels:
    {{- include "patchbay.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
immutable: true
data:
  {{- with lookup "v1" "Secret" .Release.Namespace $name }}
  {{- toYaml .data | nindent 2 }}
  {{- else }}
  password: {{ randAlphaNum 32 | b64enc }}
  {{- end }}
{{- end }}
{{- if not .Values.cluster.existingSecret }}
{{- $name := include "patchbay.clusterSecret" . }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels:
    {{- include "patchbay.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
immutable: true
type: kubernetes.io/tls
data:
  {{- with lookup "v1" "Secret" .Release.Namespace $name }}
  {{- toYaml .data | nindent 2 }}
  {{- else }}
  {{- /* The key of the CA is discarded. */}}
  {{- $ca := genCAWithKey "Patchbay cluster authority" 3650 (genPrivateKey "ecdsa") }}
  {{- $node := genSignedCertWithKey "*" nil nil 3650 $ca (genPrivateKey "ed25519") }}
  ca.crt: {{ b64enc $ca.Cert }}
  tls.crt: {{ b64enc $node.Cert }}
  tls.key: {{ b64enc $node.Key }}
  {{- end }}
{{- end }}
