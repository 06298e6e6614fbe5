# Each shard has three replicas, so evicting two pods could break its quorum.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels: {{ include "caucus.labels" . }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ include "caucus.labels" . }}
