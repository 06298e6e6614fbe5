{{/* Labels for all objects, also used as the pod selector. */}}
{{- define "caucus.labels" -}}
{{ dict "app.kubernetes.io/name" .Chart.Name "app.kubernetes.io/instance" .Release.Name | toJson }}
{{- end }}

{{/*
Fails if a rolling update would stop a ready pod while another pod is down. Kubernetes replaces pods
from the highest number down, and waits only for those that it has already replaced.
*/}}
{{- define "caucus.checkRollingUpdate" -}}
{{- $down := "" }}
{{- range lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name | dig "spec" "replicas" 0 | int | until }}
  {{- $name := printf "%s-%d" $.Release.Name . }}
  {{- $pod := lookup "v1" "Pod" $.Release.Namespace $name }}
  {{- $isReady := false }}
  {{- range dig "status" "conditions" list $pod }}
    {{- if eq .type "Ready" }}{{ $isReady = eq .status "True" }}{{ end }}
  {{- end }}
  {{- if or (not $isReady) (dig "metadata" "deletionTimestamp" "" $pod) }}
    {{- $down = $name }}
  {{- else if $down }}
    {{- fail (printf "pod %s is not ready, so a rolling update could lose the quorum. If this update repairs that pod, add --set rollingUpdate=false, and then delete the pod" $down) }}
  {{- end }}
{{- end }}
{{- end }}
