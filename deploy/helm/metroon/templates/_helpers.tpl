{{- define "metroon.labels" -}}
app.kubernetes.io/name: metroon
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "metroon.image" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
env:
  - name: NODE
    valueFrom:
      fieldRef:
        fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
{{- end }}

{{- define "metroon.container" -}}
{{ include "metroon.image" . }}
  - name: METROON_ENDPOINTS
    value: https://{{ .Release.Name }}.{{ .Release.Namespace }}.svc:8420
  - name: METROON_CA
    value: /etc/metroon/ca.crt
  - name: METROON_TOKEN
    valueFrom:
      secretKeyRef:
        name: {{ .Release.Name }}-root
        key: token
        optional: true
  - name: METROON_JAVA_OPTS
    value: {{ .Values.javaOptions | quote }}
  {{- range $name, $value := .Values.env }}
  - name: {{ $name }}
    value: {{ $value | quote }}
  {{- end }}
{{- with .Values.envFrom }}
envFrom:
  {{- toYaml . | nindent 2 }}
{{- end }}
volumeMounts:
  - name: data
    mountPath: /var/lib/metroon
  # Only the node's own key.
  - name: settings
    mountPath: /etc/metroon
    readOnly: true
  - name: tmp
    mountPath: /tmp
  {{- with .Values.extraVolumeMounts }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}
