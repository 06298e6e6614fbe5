# Each shard has three copies, so two missing pods may be a majority.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels: {{ include "caucus.labels" . }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ include "caucus.labels" . }}
