{{/* Leaves room for the suffixes that the chart and the StatefulSet controller append. */}}
{{- define "patchbay.name" -}}
{{- contains .Chart.Name .Release.Name | ternary .Release.Name (printf "%s-%s" .Release.Name .Chart.Name) | trunc 52 | trimSuffix "-" -}}
{{- end }}

{{/* The DNS domain of the pods. */}}
{{- define "patchbay.domain" -}}
{{ include "patchbay.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.cluster.domain }}
{{- end }}

{{- define "patchbay.adminSecret" -}}
{{ .Values.admin.existingSecret | default (printf "%s-admin" (include "patchbay.name" .)) }}
{{- end }}

{{- define "patchbay.clusterSecret" -}}
{{ .Values.cluster.existingSecret | default (printf "%s-cluster" (include "patchbay.name" .)) }}
{{- end }}

{{- define "patchbay.selector" -}}
app.kubernetes.io/name: {{ .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "patchbay.labels" -}}
{{ include "patchbay.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
{{- end }}
