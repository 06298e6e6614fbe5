{{- /* A release first installed with 1.0.0 has no networkPolicy value, if every upgrade used --reuse-values. */}}
{{- $policy := .Values.networkPolicy | default dict }}
{{- if dig "enabled" true $policy }}
# Egress is unrestricted, because webhooks, push services and link previews can be at any address.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
  labels: {{ include "caucus.labels" . }}
spec:
  podSelector:
    matchLabels: {{ include "caucus.labels" . }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 7600}]
      from:
        - podSelector:
            matchLabels: {{ include "caucus.labels" . }}
    - ports: [{port: 8080}]
      {{- with $policy.clients }}
      from: {{ toJson . }}
      {{- end }}
{{- end }}
