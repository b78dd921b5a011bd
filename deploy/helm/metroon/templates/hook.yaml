{{- /* Takes the chart, the object's name, and when it is made. */}}
{{- define "metroon.hook" -}}
metadata:
  name: {{ index . 1 }}
  namespace: {{ (first .).Release.Namespace | quote }}
  labels:
    {{- include "metroon.labels" (first .) | nindent 4 }}
  annotations:
    helm.sh/hook: {{ last . }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}
{{- $name := print .Release.Name "-hook" }}
{{- $changes := "pre-install,pre-upgrade,pre-rollback" }}
{{- /* Helm uninstalls by the last revision, which may be a refused attempt to remove the driver. */}}
{{- $hasDriver := or (.Values.csi).enabled (lookup "apps/v1" "DaemonSet" .Release.Namespace (print .Release.Name "-csi-node")) }}
{{- $metadata := include "metroon.hook" (list . $name (print $changes (empty $hasDriver | ternary "" ",pre-delete"))) -}}
apiVersion: v1
kind: ServiceAccount
{{ $metadata }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ $metadata }}
rules:
  - {apiGroups: [apps], resources: [statefulsets, daemonsets], verbs: [get]}
  - {apiGroups: [""], resources: [pods, persistentvolumeclaims], verbs: [list]}
  - {apiGroups: [""], resources: [secrets, configmaps], verbs: [create]}
  - {apiGroups: [""], resources: [configmaps], verbs: [get, patch], resourceNames: [{{ .Release.Name }}-record]}
  - {apiGroups: [""], resources: [secrets], verbs: [patch], resourceNames: [{{ .Release.Name }}-cluster, {{ .Release.Name }}-login]}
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
{{ $metadata }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ .Release.Name }}-hook}
subjects:
  - {kind: ServiceAccount, name: {{ .Release.Name }}-hook, namespace: {{ .Release.Namespace | quote }}}
---
apiVersion: batch/v1
kind: Job
{{ include "metroon.hook" (list . $name $changes) }}
    helm.sh/hook-weight: "1"
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  # Less than Helm waits: it must not remove members after Helm has given up.
  activeDeadlineSeconds: {{ .Values.hookSeconds | default 280 | int }}
  ttlSecondsAfterFinished: 600
  template:
    {{- include "metroon.job" (list . "hook") | nindent 4 }}
      restartPolicy: Never
      containers:
        - name: hook
          command:
            - sh
            - -ec
            - sh -c "$0" copy-settings /secrets 1 /etc/metroon once >/dev/null; exec metroon chart hook "$1"
            - {{ .Files.Get "files/copy-settings.sh" | include "metroon.script" }}
            - {{ include "metroon.release" . }}
          {{- include "metroon.image" . | nindent 10 }}
          {{- include "metroon.resources" (list . "100m" "384Mi" "1000m") | nindent 10 }}
          env:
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
{{- /* A release without the driver needs no rights beyond its namespace. */}}
{{- if $hasDriver }}
{{- $role := print .Release.Namespace "." $name }}
{{- $global := omit (include "metroon.hook" (list . $role (print $changes ",pre-delete")) | fromYaml).metadata "namespace" | toJson }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {{ $global }}
rules:
  - {apiGroups: [""], resources: [persistentvolumes, pods], verbs: [list]}
  - {apiGroups: [""], resources: [nodes], verbs: [get]}
  - {apiGroups: [""], resources: [events], verbs: [create]}
  - {apiGroups: [storage.k8s.io], resources: [storageclasses], verbs: [list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {{ $global }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $role }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ .Release.Namespace | quote }}}
---
apiVersion: batch/v1
kind: Job
{{ include "metroon.hook" (list . (print .Release.Name "-uninstall") "pre-delete") }}
    helm.sh/hook-weight: "1"
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 280
  ttlSecondsAfterFinished: 600
  template:
    {{- include "metroon.job" (list . "hook") | nindent 4 }}
      restartPolicy: Never
      containers:
        - name: hook
          args: [chart, hook, --uninstall, {{ include "metroon.release" . }}]
          {{- include "metroon.image" . | nindent 10 }}
          {{- include "metroon.resources" (list . "100m" "384Mi" "1000m") | nindent 10 }}
          volumeMounts: [{name: tmp, mountPath: /tmp}]
      volumes: [{name: tmp, emptyDir: {}}]
{{- end }}
