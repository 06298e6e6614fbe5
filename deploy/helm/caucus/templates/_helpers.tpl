{{/* Labels for all objects, also used as the pod selector. */}}
{{- define "caucus.labels" -}}
{{ dict "app.kubernetes.io/name" .Chart.Name "app.kubernetes.io/instance" .Release.Name | toJson }}
{{- end }}
