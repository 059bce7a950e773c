import { expect } from 'chai';

import { startGateway } from '../../support/start-gateway.js';
import { CONTROLLER_NAME } from '../../support/translation/settings.js';
import { describeWithLoopbackRange } from '../../support/loopback.js';
import { ingressConfig } from '../../support/ingress/ingress-config.js';

const CANARY = 'canary';

function manifests(port: number): string {
  return `
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: lab}
spec: {controllerName: ${CONTROLLER_NAME}}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: nginx}
spec: {controller: k8s.io/ingress-nginx}
---
apiVersion: trickstercache.org/v1alpha1
kind: AddressPool
metadata: {name: loopback}
spec: {addresses: [127.0.0.1, 127.0.0.2]}
---
apiVersion: v1
kind: Service
metadata: {name: shop, namespace: shop}
spec: {ports: [{port: 80}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: edge, namespace: shop}
spec: {gatewayClassName: lab, listeners: [{name: http, port: ${port}, protocol: HTTP}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: shop, namespace: shop}
spec:
  parentRefs: [{name: edge}]
  rules:
    - matches: [{headers: [{name: x-match, value: canary1}], queryParams: [{name: key, value: canary2}]}, {}]
      filters:
        - {type: RequestHeaderModifier, requestHeaderModifier: {set: [{name: x-set, value: canary3}]}}
        - {type: ResponseHeaderModifier, responseHeaderModifier: {add: [{name: x-add, value: canary4}]}}
      backendRefs: [{name: shop, port: 80}]
    - matches: [{headers: [{type: RegularExpression, name: x-bad, value: '(canary5'}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: invalid, namespace: shop}
spec: {rules: [{matches: [{headers: [{name: x-key, value: 'canary6  twice'}]}], backendRefs: [{name: shop, port: 80}]}]}
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterCachePolicy
metadata: {name: shop, namespace: shop}
spec:
  targetRefs: [{kind: HTTPRoute, name: shop}]
  handler: proxycache
  requestHeaders: {x-cache: canary7}
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterTrafficPolicy
metadata: {name: shop, namespace: shop}
spec:
  targetRefs: [{kind: HTTPRoute, name: shop}]
  denyHeaders: [{name: x-deny, patterns: [canary8]}]
  requestRewriter: [[header, set, x-rewritten, canary9]]
  errorPages: [{statuses: ['503'], backendRef: {name: shop, port: 80}, setHeaders: {x-page: canary10}}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: shop
  namespace: shop
  annotations:
    nginx.ingress.kubernetes.io/configuration-snippet: |
      set $key canary11;
      if ($http_x_token = "canary12") { return 403; }
      proxy_set_header X-Snippet canary13;
      more_set_headers "X-Out: canary14";
spec:
  ingressClassName: nginx
  rules: [{host: ingress.test, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: shop, port: {number: 80}}}}]}}]
`;
}

describeWithLoopbackRange('configured header values on the management port', function () {
  this.timeout(60_000);

  it('are on no page', async () => {
    const gateway = await startGateway({ objects: ({ http }) => manifests(http), config: ingressConfig() });
    try {
      const explained = ['shop.test', 'ingress.test'].map(
        (host) => `explain?url=http://${host}:${gateway.ports.http}/`,
      );
      const pages = ['config', 'overview', 'problems', 'routes', 'status', 'traffic', ...explained];
      const texts = await Promise.all(
        pages.map(async (page) => (await fetch(`${gateway.mgmt}/trickster/${page}`)).text()),
      );
      for (const name of ['x-set', 'x-cache', 'x-rewritten', 'x-page'])
        expect(texts[0]?.toLowerCase()).to.contain(name);
      const leaks = texts.flatMap((text, index) =>
        [...text.matchAll(new RegExp(`${CANARY}\\d+`, 'g'))].map(
          ([found]) => `${pages[index] ?? ''}: ${found}`,
        ),
      );
      expect(leaks).to.deep.equal([]);
    } finally {
      await gateway.stop();
    }
  });
});
