# For clients: the nodes that are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "metroon.labels" . | nindent 4 }}
spec:
  selector:
    {{- include "metroon.labels" . | nindent 4 }}
  ports:
    - name: https
      port: 8420
    {{- with .Values.s3.port }}
    - name: s3
      port: {{ . }}
    {{- end }}
---
# Gives each node a name, by which the others find it before it is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
  labels:
    {{- include "metroon.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "metroon.labels" . | nindent 4 }}
  ports:
    - name: https
      port: 8420
    - name: peers
      port: 8520
