{{- define "metroon.hook" -}}
metadata:
  name: {{ .Release.Name }}-hook
  labels:
    {{- include "metroon.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end -}}
{{- if not (.Values.csi).endpoints }}
apiVersion: v1
kind: ServiceAccount
{{ include "metroon.hook" . }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ include "metroon.hook" . }}
rules:
  - {apiGroups: [apps], resources: [statefulsets], verbs: [get]}
  - {apiGroups: [""], resources: [pods, persistentvolumeclaims], verbs: [get]}
  - {apiGroups: [""], resources: [secrets], verbs: [create]}
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get]
    resourceNames:
      - {{ .Values.existingSecret | default (print .Release.Name "-cluster") }}
      - {{ include "metroon.login" . }}
      {{- range until (int .Values.nodes) }}
      - {{ $.Release.Name }}-node-{{ add1 . }}
      {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{ include "metroon.hook" . }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ .Release.Name }}-hook}
subjects:
  - {kind: ServiceAccount, name: {{ .Release.Name }}-hook, namespace: {{ .Release.Namespace | quote }}}
---
apiVersion: batch/v1
kind: Job
{{ include "metroon.hook" . }}
    helm.sh/hook-weight: "1"
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  # Less than Helm waits: it must not remove members after Helm has given up.
  activeDeadlineSeconds: 280
  ttlSecondsAfterFinished: 600
  template:
    metadata:
      labels:
        {{- merge (dict "app.kubernetes.io/name" "metroon-hook") (.Values.podLabels | default dict) | toYaml | nindent 8 }}
    spec:
      {{- include "metroon.pod" . | nindent 6 }}
      serviceAccountName: {{ .Release.Name }}-hook
      restartPolicy: Never
      {{- with (.Values.affinity).nodeAffinity }}
      affinity: {nodeAffinity: {{ toJson . }}}
      {{- end }}
      containers:
        - name: hook
          command:
            - sh
            - -ec
            - sh -c "$0" copy-settings /secrets 1 /etc/metroon once >/dev/null; exec sh -c "$1"
            - {{ .Files.Get "files/copy-settings.sh" | include "metroon.script" }}
            - {{ .Files.Get "files/hook.sh" | include "metroon.script" }}
          {{- include "metroon.image" . | nindent 10 }}
          {{- include "metroon.resources" (list . "100m" "384Mi" "1000m") | nindent 10 }}
          env:
            - {name: RELEASE, value: {{ .Release.Name | quote }}}
            - {name: NAMESPACE, value: {{ .Release.Namespace | quote }}}
            - {name: NODES, value: {{ .Values.nodes | quote }}}
            - {name: DISKS, value: "{{ range .Values.storage.disks }}{{ .name }} {{ end }}"}
            - {name: MAINTENANCE, value: {{ .Values.maintenance | default false | quote }}}
            - {name: CHECKSUM, value: {{ include "metroon.template" . | sha256sum | quote }}}
            - {name: CLUSTER_SECRET, value: {{ .Values.existingSecret | default "" | quote }}}
            - {name: LOGIN_SECRET, value: {{ (.Values.auth).existingSecret | default "" | quote }}}
            - {name: METROON_NODE, value: "1"}
            - {name: NODE, value: "1"}
            - {name: METROON_HOSTS, value: {{ include "metroon.hosts" . | quote }}}
            {{- include "metroon.settings" . | trim | nindent 12 }}
          {{- with .Values.envFrom }}
          # Optional, since a parent chart makes its own only after the hooks.
          envFrom:
            {{- range $source := deepCopy . }}
            {{- $_ := set ($source.secretRef | default $source.configMapRef) "optional" true }}
            - {{ toJson $source }}
            {{- end }}
          {{- end }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/metroon}
            - {name: secrets, mountPath: /secrets, readOnly: true}
            - {name: settings, mountPath: /etc/metroon}
            - {name: tmp, mountPath: /tmp}
      volumes:
        {{- include "metroon.volumes" . | nindent 8 }}
        - {name: data, emptyDir: {medium: Memory}}
{{- end }}
