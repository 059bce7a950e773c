# Removes a field of an access control, and a whole access control.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: { name: CASE_NAMESPACE }
spec:
  matchConstraints:
    namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: CASE_NAMESPACE } }
    resourceRules:
      - apiGroups: [trickstercache.org]
        apiVersions: ['*']
        operations: [CREATE, UPDATE]
        resources: [trickstertrafficpolicies]
  matchConditions: [{ name: has-both, expression: has(object.spec.rateLimits) }]
  reinvocationPolicy: Never
  mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: >
          [JSONPatch{op: "remove", path: "/spec/ipACL/deny"}, JSONPatch{op: "remove", path: "/spec/rateLimits"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: { name: CASE_NAMESPACE }
spec: { policyName: CASE_NAMESPACE }
