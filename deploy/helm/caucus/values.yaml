# At least 3. A new cluster waits for all of them.
replicas: 3

image:
  # Push the image to a registry that your machines can reach.
  repository: localhost/caucus
  # Default: the chart's version.
  tag: ""
  # Such as [{name: my-registry}].
  pullSecrets: []

# The name of your Secret whose key `secret` has the output of `caucus admin secret`.
# All of its keys become files in /etc/caucus.
secretName: caucus

# Options of caucusd, without the dashes. A list repeats its option.
options:
  # Where people reach the Service.
  client-url: http://127.0.0.1:8080
  # The pods of your ingress. Without this, all clients share one rate limit.
  # There is no safe default: a trusted address can claim any client address.
  # trusted-proxy: [10.42.0.0/16]
  # Backups are encrypted with the key `backup.key` of your Secret.
  # backup-to: s3://chat-backups
  # backup-key-file: /etc/caucus/backup.key

# Variables such as AWS_ACCESS_KEY_ID: [{secretRef: {name: my-bucket}}].
envFrom: []

# With true, a pod stays pending rather than make the zones uneven, or run on a
# machine without a zone.
requireZones: false

# The volume of each pod. Kubernetes does not let you change these later.
storage:
  size: 20Gi
  className: ""

# A node fits its threads and caches into the limits.
resources:
  requests: {cpu: 500m, memory: 1Gi}
  limits: {cpu: 2, memory: 1Gi}

nodeSelector: {}
tolerations: []
