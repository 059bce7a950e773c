import { expect } from 'chai';

import * as k8s from '../../../support/manifests.js';
import { TranslatedManifests } from '../../../support/translation/manifests.js';

const NGINX = k8s.ingressClass();
const backend = (name: string) => ({ service: { name, port: { number: 80 } } });

function ingress(
  name: string,
  paths: readonly string[],
  annotations: Record<string, string> = {},
  spec: object = {},
) {
  const http = { paths: paths.map((path) => ({ path, pathType: 'Prefix', backend: backend('gone') })) };
  return k8s.dated(
    'Ingress',
    `shop/${name}`,
    { ingressClassName: 'nginx', rules: [{ host: 'shop.test', http }], ...spec },
    { annotations: k8s.nginxAnnotations(annotations) },
  );
}

function messagesOf(...objects: readonly ReturnType<typeof ingress>[]): string {
  const { events } = new TranslatedManifests([NGINX, ...objects]).translation;
  return [...events].map(({ message }) => message).join('\n');
}

describe('the Events of an Ingress name only what its author wrote', () => {
  const TLS = { tls: [{ hosts: ['shop.test'], secretName: 'tls' }] };
  const variants = {
    'no annotation': {},
    'a redirect to HTTPS': { 'force-ssl-redirect': 'true' },
    'an application root': { 'app-root': '/a' },
    'an alias': { 'server-alias': 'other.test', 'from-to-www-redirect': 'true' },
    'a server snippet': { 'server-snippet': 'return 403;' },
  };

  for (const [title, annotations] of Object.entries(variants)) {
    it(`with ${title}`, () => {
      const messages = messagesOf(
        ingress('old', ['/a', '/b'], annotations, TLS),
        ingress('new', ['/c', '/b'], annotations, TLS),
      );
      expect(messages).to.match(
        /spec\.rules\[0\]\.http\.paths\[1\] duplicates one of the older Ingress shop\/old/,
      );
      expect(messages).to.not.match(/defaultBackend|HTTPRoute|ingress:|backendRefs|spec\.rules\[[1-9]/);
    });
  }

  it('with a default backend', () => {
    const messages = messagesOf(ingress('old', ['/a'], {}, { defaultBackend: backend('fallback') }));
    expect(messages).to.contain('spec.defaultBackend: Service shop/fallback does not exist');
    expect(messages).to.contain('spec.rules[0].http.paths[0].backend: Service shop/gone does not exist');
  });
});
