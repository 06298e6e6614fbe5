# For clients: the pods that are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{ include "caucus.labels" . }}
spec:
  selector: {{ include "caucus.labels" . }}
  ports:
    - {name: http, port: 8080, targetPort: http}
---
# For nodes: all pods, because none is ready before it has found the others.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
  labels: {{ include "caucus.labels" . }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ include "caucus.labels" . }}
  ports:
    - {name: cluster, port: 7600, targetPort: cluster}
