apiVersion: v1
kind: ConfigMap
metadata: { name: class }
data: { filters: 'true' }
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: { name: '${CASE}' }
spec:
  controllerName: trickstercache.org/gateway-controller
  parametersRef: { group: '', kind: ConfigMap, namespace: '${NAMESPACE}', name: class }
---
apiVersion: v1
kind: Secret
metadata: { name: greeting }
stringData: { text: first }
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterFilter
metadata: { name: greet }
spec:
  secrets: { text: { name: greeting, key: text } }
  source: |
    export function onRequest({ url }: FilterRequest): Response {
      if (url.pathname === '/fail') throw new Error('no greeting');
      return new Response(secrets.text);
    }
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterFilter
metadata: { name: broken }
spec:
  source: |
    // The value is missing.
    const limit: number = ;
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: shop }
spec:
  parentRefs: [{ name: edge }]
  hostnames: ['shop.${CASE}.test']
  rules:
    - filters:
        - type: ExtensionRef
          extensionRef: { group: trickstercache.org, kind: TricksterFilter, name: greet }
      backendRefs: [{ name: origin, port: 80 }]
