{{- if lt (int .Values.replicas) 3 }}
{{- fail "replicas must be at least 3: a smaller cluster has no fault tolerance" }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels: {{ include "caucus.labels" . }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ .Release.Name }}-nodes
  # The first pod cannot become ready without its peers.
  podManagementPolicy: Parallel
  {{- if .Values.rollingUpdate }}
  {{- include "caucus.checkRollingUpdate" . }}
  # State the default, because Helm can remove only fields that it has set.
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 0}}
  {{- else }}
  updateStrategy: {type: OnDelete}
  {{- end }}
  selector:
    matchLabels: {{ include "caucus.labels" . }}
  template:
    metadata:
      labels: {{ include "caucus.labels" . }}
    spec:
      automountServiceAccountToken: false
      # caucusd would mistake injected variables such as CAUCUS_PORT for options.
      enableServiceLinks: false
      # The preStop hook's wait, plus the shutdown.
      terminationGracePeriodSeconds: 660
      imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        # Otherwise every pod start would make the node's key files group-readable.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: {{ ternary "DoNotSchedule" "ScheduleAnyway" .Values.requireZones }}
          labelSelector:
            matchLabels: {{ include "caucus.labels" . }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{ include "caucus.labels" . }}
      containers:
        - name: caucus
          image: {{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.Version }}
          args:
            - --cluster-secret-file=/etc/caucus/secret
            # Wait for all pods, so that a partition cannot bootstrap two clusters.
            - --bootstrap-expect={{ .Values.replicas }}
            - --discovery-dns={{ .Release.Name }}-nodes:7600
            # Advertise the DNS name, because a pod's IP address can change.
            - --cluster-advertise=$(POD_NAME).{{ .Release.Name }}-nodes:7600
            {{- range $name, $values := .Values.options }}
            {{- range kindIs "slice" $values | ternary $values (list $values) }}
            {{- /* Without toJson, a large number would become 1e+06. */}}
            - {{ printf "--%s=%s" $name (kindIs "string" . | ternary . (toJson .)) | quote }}
            {{- end }}
            {{- end }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            # Kubernetes 1.35 copies this label from the Node. If empty, no zone is set.
            - name: CAUCUS_ZONE
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}
          envFrom: {{ toJson .Values.envFrom }}
          ports:
            - {name: http, containerPort: 8080}
            - {name: cluster, containerPort: 7600}
          # Deletions ignore the disruption budget, so keep running while a quorum needs this pod.
          lifecycle:
            preStop:
              exec: {command: [caucus, admin, upgrade, check, --wait=600]}
          # A large database may take minutes to open.
          startupProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 2
            failureThreshold: 300
            terminationGracePeriodSeconds: 30
          livenessProbe:
            httpGet: {path: /healthz, port: http}
            timeoutSeconds: 5
            failureThreshold: 6
            terminationGracePeriodSeconds: 30 # do not wait for the preStop hook of a hung node
          # Fails until the node has caught up, so a rolling update waits for that.
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 2
            timeoutSeconds: 2
          resources: {{ toJson .Values.resources }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/caucus}
            - {name: secret, mountPath: /etc/caucus, readOnly: true}
      volumes:
        - name: secret
          secret:
            secretName: {{ .Values.secretName | quote }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
