{{/* The labels of all objects, which also select the pods. */}}
{{- define "caucus.labels" -}}
{{ dict "app.kubernetes.io/name" .Chart.Name "app.kubernetes.io/instance" .Release.Name | toJson }}
{{- end }}
