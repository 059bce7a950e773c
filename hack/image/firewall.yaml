# Added to the standalone sample by the checks of the image and the package.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: firewall, namespace: default }
spec:
  parentRefs: [{ name: demo }]
  hostnames: [firewall.localhost]
  rules: [{ backendRefs: [{ name: demo-v1, port: 80 }] }]
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterTrafficPolicy
metadata: { name: firewall, namespace: default }
spec:
  targetRefs: [{ kind: HTTPRoute, name: firewall }]
  waf:
    rules: SecRule ARGS:slow "@rx ^(a|a)+$" "id:1,phase:1,deny" # reaches PCRE's match limit
