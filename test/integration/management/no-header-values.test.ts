import { expect } from 'chai';

import * as k8s from '../../support/manifests.js';
import { startGateway } from '../../support/start-gateway.js';
import { describeWithLoopbackRange } from '../../support/loopback.js';
import { ingressConfig } from '../../support/ingress/ingress-config.js';

const CANARY = 'canary';

function manifests(port: number): string {
  return k8s.yamlOf([
    k8s.gatewayClass('lab'),
    k8s.ingressClass(),
    k8s.addressPool('loopback', ['127.0.0.1', '127.0.0.2']),
    k8s.service('shop/shop'),
    k8s.gateway('shop/edge', [{ name: 'http', port, protocol: 'HTTP' }], { gatewayClassName: 'lab' }),
    k8s.httpRoute('shop/shop', 'edge', [
      {
        matches: [
          {
            headers: [{ name: 'x-match', value: 'canary1' }],
            queryParams: [{ name: 'key', value: 'canary2' }],
          },
          {},
        ],
        filters: [
          {
            type: 'RequestHeaderModifier',
            requestHeaderModifier: { set: [{ name: 'x-set', value: 'canary3' }] },
          },
          {
            type: 'ResponseHeaderModifier',
            responseHeaderModifier: { add: [{ name: 'x-add', value: 'canary4' }] },
          },
        ],
        backendRefs: [{ name: 'shop', port: 80 }],
      },
      { matches: [{ headers: [{ type: 'RegularExpression', name: 'x-bad', value: '(canary5' }] }] },
    ]),
    k8s.manifest('HTTPRoute', 'shop/invalid', {
      rules: [
        {
          matches: [{ headers: [{ name: 'x-key', value: 'canary6  twice' }] }],
          backendRefs: [{ name: 'shop', port: 80 }],
        },
      ],
    }),
    k8s.cachePolicy('shop/shop', 'shop', { handler: 'proxycache', requestHeaders: { 'x-cache': 'canary7' } }),
    k8s.trafficPolicy('shop/shop', 'shop', {
      denyHeaders: [{ name: 'x-deny', patterns: ['canary8'] }],
      requestRewriter: [['header', 'set', 'x-rewritten', 'canary9']],
      errorPages: [
        { statuses: ['503'], backendRef: { name: 'shop', port: 80 }, setHeaders: { 'x-page': 'canary10' } },
      ],
    }),
    k8s.ingress(
      'shop/shop',
      { rules: [k8s.ingressRule('ingress.test', 'shop')] },
      {
        annotations: {
          'nginx.ingress.kubernetes.io/configuration-snippet':
            'set $key canary11;\nif ($http_x_token = "canary12") { return 403; }\nproxy_set_header X-Snippet canary13;\nmore_set_headers "X-Out: canary14";\n',
        },
      },
    ),
  ]);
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
