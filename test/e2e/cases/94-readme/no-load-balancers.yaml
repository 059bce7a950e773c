# The test cluster gives no address to a Service with a load balancer class.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: { name: no-load-balancers }
spec:
  matchConstraints:
    resourceRules: [{ apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [services] }]
  matchConditions: [{ name: load-balancer, expression: object.spec.type == 'LoadBalancer' }]
  reinvocationPolicy: Never
  mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: '[JSONPatch{op: "add", path: "/spec/loadBalancerClass", value: "example.com/absent"}]'
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: { name: no-load-balancers }
spec: { policyName: no-load-balancers }
