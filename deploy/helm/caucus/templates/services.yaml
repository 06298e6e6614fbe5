# Client traffic, routed to ready pods only.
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
# Peer discovery. Includes unready pods, because a pod needs its peers to become ready.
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
