{{- $starts := dict
  "init" (list "node" "init" "--if-needed")
  "add" (list "node" "join" "--if-needed")
  "replace" (list "node" "join" "--if-needed" "--replace" "$(NODE)") }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "metroon.labels" . | nindent 4 }}
spec:
  serviceName: {{ .Release.Name }}-nodes
  replicas: {{ .Values.nodes }}
  ordinals:
    start: 1
  # A node is ready only when a majority runs.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "metroon.labels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "metroon.labels" . | nindent 8 }}
    spec:
      automountServiceAccountToken: false
      # Their variables would look like settings.
      enableServiceLinks: false
      # SIGTERM lets another node lead, and finishes the requests in flight.
      terminationGracePeriodSeconds: 45
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  {{- include "metroon.labels" . | nindent 18 }}
      initContainers:
        # Runs beside the node, and copies its files whenever they change. A mount with subPathExpr would be empty after that.
        - name: settings
          restartPolicy: Always
          command: [sh, -c, {{ .Files.Get "files/copy-settings.sh" | quote }}, copy-settings, /secrets/node-$(NODE), /etc/metroon]
          {{- include "metroon.image" . | nindent 10 }}
          resources:
            requests: {cpu: 1m, memory: 8Mi}
            limits: {memory: 32Mi}
          startupProbe:
            exec: {command: [test, -e, /etc/metroon/.copied]}
            periodSeconds: 1
            failureThreshold: 60
          volumeMounts:
            - {name: secrets, mountPath: /secrets, readOnly: true}
            - {name: settings, mountPath: /etc/metroon}
        - name: format
          args: {{ get $starts .Values.start | required "start is init, add or replace" | toJson }}
          {{- include "metroon.container" . | nindent 10 }}
      containers:
        - name: node
          args: [node{{ with .Values.s3.port }}, --set, s3.port={{ . }}{{ end }}]
          {{- include "metroon.container" . | nindent 10 }}
          ports:
            - name: https
              containerPort: 8420
            - name: peers
              containerPort: 8520
            {{- with .Values.s3.port }}
            - name: s3
              containerPort: {{ . }}
            {{- end }}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          startupProbe:
            httpGet: {path: /health/live, port: https, scheme: HTTPS}
            periodSeconds: 5
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /health/live, port: https, scheme: HTTPS}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /health/ready, port: https, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 5
          lifecycle:
            preStop:
              # Until clients are no longer sent here.
              sleep: {seconds: 5}
      volumes:
        - name: tmp
          emptyDir: {}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        - name: settings
          emptyDir: {medium: Memory, sizeLimit: 4Mi}
        - name: secrets
          projected:
            defaultMode: 0440
            sources:
              {{- range $node := untilStep 1 (int (add1 .Values.nodes)) 1 }}
              - secret:
                  name: {{ $.Release.Name }}-node-{{ $node }}
                  items:
                    {{- range list "node.yaml" "cluster.yaml" "node.crt" "node.key" "ca.crt" }}
                    - {key: {{ . }}, path: node-{{ $node }}/{{ . }}}
                    {{- end }}
              {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
