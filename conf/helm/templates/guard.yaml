{{- /*
The StatefulSet's controller ignores the disruption budget, so the API server holds it to these rules. See
docs/decisions/0053-kubernetes.md. A policy with a selector for its parameter is checked once for each match.
*/}}

{{- define "memdi.guard.head" }}
{{- $root := index . 0 -}}
metadata:
  name: {{ include "memdi.name" $root }}-{{ index . 1 }}{{ include "memdi.guard.suffix" $root }}
  labels:
    memdi.dev/guard: {{ include "memdi.name" $root }}
  {{- if eq (index . 1) "budget" }}
  annotations:
    # Once no binding needs the budgets, an API server stops watching them until it restarts.
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false
  {{- end }}
{{- end }}

{{- define "memdi.guard.suffix" }}{{ if not .Values.guard.allNamespaces }}.{{ .Release.Namespace }}{{ end }}{{ end }}

{{- define "memdi.guard.deletions" -}}
matchConstraints:
  objectSelector:
    matchLabels:
      app: {{ include "memdi.name" . }}
  resourceRules:
    - apiGroups: [""]
      apiVersions: ["v1"]
      resources: ["pods"]
      operations: ["DELETE"]
matchConditions:
  - name: by-the-controller
    expression: request.userInfo.username == 'system:serviceaccount:kube-system:statefulset-controller'
  - name: not-drained
    expression: oldObject.metadata.labels[?'memdi.dev/drained'].orValue('') != 'true'
  - name: running
    expression: oldObject.status.?containerStatuses.orValue([]).exists(c, c.name == 'memdi' && has(c.state.running))
{{- end }}

{{- include "memdi.defaults" . }}
{{- if .Values.guard.enabled }}
{{- $name := include "memdi.name" . -}}
# An update stops a pod only while all others are ready.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
{{ include "memdi.guard.head" (list . "update") }}
spec:
  paramKind:
    apiVersion: v1
    kind: Pod
  {{- include "memdi.guard.deletions" . | nindent 2 }}
  validations:
    - expression: >-
        params.metadata.name == oldObject.metadata.name
        || params.metadata.labels[?'memdi.dev/drained'].orValue('') == 'true'
        || !has(params.metadata.deletionTimestamp)
        && params.status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True')
      messageExpression: >-
        'the update waits until ' + params.metadata.name + ' is ready. If that pod needs the update, delete it'
---
# The first rule can't see a pod that is missing, or was created a moment ago. The budget counts it, but lags.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
{{ include "memdi.guard.head" (list . "budget") }}
spec:
  paramKind:
    apiVersion: policy/v1
    kind: PodDisruptionBudget
  {{- include "memdi.guard.deletions" . | nindent 2 }}
  validations:
    - expression: >-
        oldObject.status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True')
        ? params.status.?disruptionsAllowed.orValue(0) > 0
        : params.status.?currentHealthy.orValue(0) >= params.status.?desiredHealthy.orValue(0)
      message: the update waits until all other pods are ready. Delete a pod that needs the update to get ready
---
# Scaling down removes only pods that have been drained.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
{{ include "memdi.guard.head" (list . "scale") }}
spec:
  paramKind:
    apiVersion: v1
    kind: Pod
  matchConstraints:
    resourceRules:
      - apiGroups: ["apps"]
        apiVersions: ["v1"]
        resources: ["statefulsets", "statefulsets/scale"]
        resourceNames: [{{ quote $name }}]
        operations: ["UPDATE"]
  variables:
    - name: wanted
      expression: object.?spec.?replicas.orValue(0)
  matchConditions:
    - name: removes-pods
      expression: >-
        object.?spec.?replicas.orValue(0) < oldObject.?spec.?replicas.orValue(0)
        || object.?spec.?ordinals.?start.orValue(0) != oldObject.?spec.?ordinals.?start.orValue(0)
  validations:
    - expression: object.?spec.?ordinals.?start.orValue(0) == oldObject.?spec.?ordinals.?start.orValue(0)
      message: keep ordinals as it is. A change would remove pods without a drain
    - expression: variables.wanted >= 3
      message: memdi needs three pods. To restart all at once, delete the pods
    - expression: >-
        int(params.metadata.name.substring({{ len $name | add1 }})) < variables.wanted
        || params.metadata.labels[?'memdi.dev/drained'].orValue('') == 'true'
      messageExpression: >-
        params.metadata.name + ' may hold replicas. Keep replicas at ' + string(oldObject.spec.replicas)
        + ', or run "memdi drain ' + params.metadata.name + ' --wait" and then "kubectl label pod '
        + params.metadata.name + ' memdi.dev/drained=true"'
{{- range $rule := list "update" "budget" "scale" }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
{{ include "memdi.guard.head" (list $ $rule) }}
spec:
  policyName: {{ $name }}-{{ $rule }}{{ include "memdi.guard.suffix" $ }}
  validationActions: ["Deny"]
  {{- if not $.Values.guard.allNamespaces }}
  matchResources:
    namespaceSelector:
      matchLabels:
        kubernetes.io/metadata.name: {{ quote $.Release.Namespace }}
  {{- end }}
  paramRef:
    {{- if eq $rule "budget" }}
    name: {{ $name }}
    {{- else }}
    selector:
      matchLabels:
        app: {{ $name }}
      matchExpressions:
        - key: statefulset.kubernetes.io/pod-name
          operator: Exists
    {{- end }}
    # "Deny" would also refuse the deletions of an uninstall.
    parameterNotFoundAction: Allow
{{- end }}
{{- end }}
