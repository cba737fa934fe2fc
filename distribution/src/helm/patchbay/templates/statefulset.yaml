apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "patchbay.name" . }}
  labels:
    {{- include "patchbay.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicaCount }}
  serviceName: {{ include "patchbay.name" . }}-nodes
  # With OrderedReady, the first pod would wait for its seeds while Kubernetes waits for the first pod.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels:
      {{- include "patchbay.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "patchbay.selector" . | nindent 8 }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        checksum/config: {{ toJson .Values.config | sha256sum | quote }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      automountServiceAccountToken: false
      # Service links could define variables such as PATCHBAY_CLUSTER_PORT.
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      securityContext:
        {{- toYaml .Values.podSecurityContext | nindent 8 }}
      {{- range $key := list "imagePullSecrets" "initContainers" "nodeSelector" "tolerations" }}
      {{- with get $.Values $key }}
      {{ $key }}:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- end }}
      affinity:
        {{- with .Values.affinity }}
        {{- toYaml . | nindent 8 }}
        {{- else }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    {{- include "patchbay.selector" . | nindent 20 }}
        {{- end }}
      containers:
        - name: patchbay
          image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          securityContext:
            {{- toYaml .Values.securityContext | nindent 12 }}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          terminationMessagePolicy: FallbackToLogsOnError
          env:
            - name: PATCHBAY_NODE_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: PATCHBAY_FEATURES
              value: {{ join "," .Values.features | quote }}
            # These also apply if `config` replaces the files.
            - name: PATCHBAY_CFG_CLUSTER__HOST
              value: 0.0.0.0
            - name: PATCHBAY_CFG_CLUSTER__ADVERTISED_ADDRESS
              value: $(PATCHBAY_NODE_NAME).{{ include "patchbay.domain" . }}
            - name: PATCHBAY_CFG_CLUSTER__SEEDS
              value: file:/run/patchbay/seeds/seeds
            - name: PATCHBAY_CFG_CLUSTER__TLS_CERTIFICATE_FILE
              value: /run/patchbay/cluster/tls.crt
            - name: PATCHBAY_CFG_CLUSTER__TLS_KEY_FILE
              value: /run/patchbay/cluster/tls.key
            - name: PATCHBAY_CFG_CLUSTER__TLS_CLIENT_CA_FILE
              value: /run/patchbay/cluster/ca.crt
            - name: PATCHBAY_CFG_HTTP_ADMIN__HOST
              value: 0.0.0.0
            - name: PATCHBAY_CFG_PATCHBAY__DRAIN_TIMEOUT
              value: {{ .Values.drainTimeoutSeconds }}s
            - name: PATCHBAY_CFG_SECURITY__ADMIN_PASSWORD_FILE
              value: /run/patchbay/admin/password
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: http, containerPort: 18080}
            - {name: admin, containerPort: 18081}
            - {name: rawsocket, containerPort: 18082}
            - {name: cluster, containerPort: 18086}
          # Only readiness depends on other nodes, so a node that waits for them is not restarted.
          startupProbe:
            httpGet: {path: /ping, port: admin, scheme: {{ .Values.probeScheme }}}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /ping, port: admin, scheme: {{ .Values.probeScheme }}}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /ready, port: admin, scheme: {{ .Values.probeScheme }}}
            periodSeconds: 5
            timeoutSeconds: 3
          lifecycle:
            preStop:
              exec:
                command: [sleep, {{ .Values.preStopDelaySeconds | quote }}]
          volumeMounts:
            - {name: data, mountPath: /var/lib/patchbay}
            - {name: tmp, mountPath: /tmp}
            - {name: config, mountPath: /etc/patchbay, readOnly: true}
            - {name: seeds, mountPath: /run/patchbay/seeds, readOnly: true}
            - {name: cluster, mountPath: /run/patchbay/cluster, readOnly: true}
            - {name: admin, mountPath: /run/patchbay/admin, readOnly: true}
            {{- if .Values.secrets.existingSecret }}
            - {name: secrets, mountPath: /etc/patchbay/secrets, readOnly: true}
            {{- end }}
            {{- if .Values.plugins.volume }}
            - {name: plugins, mountPath: /opt/patchbay/deploy, readOnly: true}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: config
          configMap: {name: {{ include "patchbay.name" . }}}
        - name: seeds
          configMap: {name: {{ include "patchbay.name" . }}-seeds}
        - name: cluster
          secret: {secretName: {{ include "patchbay.clusterSecret" . }}, defaultMode: 288} # 0440
        - name: admin
          secret: {secretName: {{ include "patchbay.adminSecret" . }}, defaultMode: 288}
        {{- with .Values.secrets.existingSecret }}
        - name: secrets
          secret: {secretName: {{ . }}, defaultMode: 288}
        {{- end }}
        {{- with .Values.plugins.volume }}
        - name: plugins
          {{- toYaml . | nindent 10 }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
