# The route does not require this policy, so it would open if the policy were lost.
apiVersion: trickstercache.org/v1alpha1
kind: TricksterTrafficPolicy
metadata: { name: office }
spec:
  targetRefs: [{ kind: HTTPRoute, name: staff }]
  ipACL: { allow: [192.0.2.0/24] }
