import { expect } from 'chai';

import type { Fields } from '../../support/app/migrated-site.js';
import { convert, ingressRoute, route, traefik } from '../../support/app/traefik-objects.js';
import * as k8s from '../../support/manifests.js';

describe('migrate --gateways with what IngressRoutes rely on', () => {
  it('lists the certificates of the Ingresses, on which a route without one may rely', async () => {
    const ingress = (name: string, host: string) =>
      k8s.ingress(`blog/${name}`, {
        ingressClassName: 'traefik',
        tls: [{ hosts: [host], secretName: name }],
        rules: [k8s.ingressRule(`${name}.test`, 'echo')],
      });
    const { specs } = await convert([
      ingressRoute('app', [route('Host(`app.shop.test`)')], { entryPoints: ['websecure'], tls: {} }),
      ingress('wildcard', '*.shop.test'),
    ]);
    expect(specs('Gateway')[0]).to.have.nested.property(
      'listeners[1].tls.certificateRefs[1].name',
      'wildcard',
    );
  });

  it('names each issuer whose challenges Traefik serves, and keeps a listener for its new solver', async () => {
    const issuer = (kind: string, id: string, solver: Fields) =>
      k8s.manifest(`${kind} cert-manager.io/v1`, id, { acme: { solvers: [solver] } });
    const { report, listeners } = await convert([
      ingressRoute('app', [route('Host(`app.test`)')], { entryPoints: ['websecure'] }),
      issuer('ClusterIssuer', 'public', { http01: { ingress: { class: 'traefik' } } }),
      issuer('Issuer', 'shop/any', { http01: { ingress: {} } }),
      issuer('Issuer', 'shop/nginx', { http01: { ingress: { ingressClassName: 'nginx' } } }),
      issuer('Issuer', 'shop/moved', {
        http01: { gatewayHTTPRoute: { parentRefs: [{ name: 'traefik-ingressroutes' }] } },
      }),
      issuer('Issuer', 'shop/dns', { dns01: {} }),
    ]);
    expect(report.match(/(?<=CLOSED +)\w*Issuer [^:]+/g)).to.deep.equal([
      'ClusterIssuer public',
      'Issuer shop/any',
    ]);
    expect(listeners).to.deep.equal(['HTTP 80, HTTPS 443']);
  });

  it('reports PostgreSQL behind HostSNI, and the remedy for a plugin', async () => {
    const { report } = await convert([
      traefik('IngressRouteTCP', 'shop/db', {
        entryPoints: ['websecure'],
        tls: { passthrough: true },
        routes: [route('HostSNI(`db.test`)', [], { services: [{ name: 'db', port: 5432 }] })],
      }),
      ingressRoute('app', [route('Host(`app.test`)', ['bouncer'])]),
      traefik('Middleware', 'shop/bouncer', { plugin: { bouncer: {} } }),
    ]);
    expect(report)
      .to.match(/CLOSED +IngressRouteTCP shop\/db: .*PostgreSQL/)
      .and.to.match(
        /CLOSED +Middleware shop\/bouncer: spec.plugin is not converted: replace it with forwardAuth/,
      );
  });

  it('closes what another class of Ingresses restricts, as long as their Traefik is unknown', async () => {
    const annotations = { 'traefik.ingress.kubernetes.io/router.middlewares': 'login@file' };
    const spec = {
      ingressClassName: 'traefik-inner',
      rules: [k8s.ingressRule('app.test', 'echo', '/admin')],
    };
    const { specs, report } = await convert(
      [
        k8s.dated('Ingress', 'shop/admin', spec, { annotations }),
        ingressRoute('app', [route('Host(`app.test`)')]),
      ],
      { class: 'traefik' },
    );
    expect(JSON.stringify(specs('HTTPRoute'))).to.include('ExtensionRef');
    expect(report).to.match(/CLOSED +Ingress shop\/admin: shares app.test with .*add its Deployment/);
  });
});
