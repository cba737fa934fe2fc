# See docs/guides/kubernetes.md.

# The number of nodes. A new cluster becomes ready only when all of them are running.
replicaCount: 3

# No image is published. Build it from the Dockerfile and push it to your registry.
image:
  repository: patchbay
  tag: "" # the chart's appVersion by default
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Features to enable, or with a leading "-" to disable, such as [kafka, mqtt, -http-transports].
features: []

# Files of etc/ by name, such as realms.json. Each replaces the default file. A change restarts the pods one by one.
config: {}

# Environment variables in the format of a container, such as PATCHBAY_CFG_<FILE>__<KEY> or JAVA_OPTS.
env: []

admin:
  # A Secret with the key "password": the initial password of the user admin. By default, one is generated.
  existingSecret: ""

cluster:
  # A Secret with the keys ca.crt, tls.crt (for the name "*") and tls.key. By default, one is generated.
  existingSecret: ""
  # The DNS domain of the Kubernetes cluster.
  domain: cluster.local

secrets:
  # A Secret whose keys appear as files in etc/secrets/, for $[secret:NAME] references and TLS files.
  existingSecret: ""

metrics:
  # A Secret with the keys "username" and "password" of a user that may see the realm names in the metrics. If set, a
  # PodMonitor of the Prometheus Operator scrapes the nodes as that user.
  existingSecret: ""

plugins:
  # The source of a volume that is mounted read-only as deploy/, such as {persistentVolumeClaim: {claimName: jars}}.
  volume: {}

# Init containers, for example to fill the volume named "plugins".
initContainers: []

# The heap is sized from the memory limit.
resources:
  requests:
    cpu: 500m
    memory: 1Gi
  limits:
    memory: 1Gi

# The volume of each node, for the store and the bridge queues. These values cannot change after the installation.
persistence:
  size: 8Gi
  storageClass: "" # the default class

# The Service for clients. It does not include the admin port.
service:
  type: ClusterIP
  annotations: {}

podDisruptionBudget:
  enabled: true
  maxUnavailable: 1

# HTTPS if the admin listener uses TLS.
probeScheme: HTTP

# The time for which a terminating pod keeps serving while load balancers remove it.
preStopDelaySeconds: 5
# The longest time that it then has to finish calls and to copy its data to other nodes. Overrides drain.timeout.
drainTimeoutSeconds: 45
# Must exceed the sum of these two times.
terminationGracePeriodSeconds: 90

podAnnotations:
  prometheus.io/scrape: "true"
  prometheus.io/port: "18081"
podLabels: {}

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]

nodeSelector: {}
tolerations: []
# By default, the pods prefer different hosts.
affinity: {}
