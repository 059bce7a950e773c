import { expect } from 'chai';

import { validateCommand } from '../../../src/tools/cli/validate-command.js';
import { selfSigned } from '../../support/certificates.js';
import * as k8s from '../../support/manifests.js';

describe('validate, about HTTP/3 in front of a concurrency limit', () => {
  function warningsOf({ http3 = 'true', sectionName = 'https', limited = 'web' }): readonly string[] {
    const listeners = [
      { name: 'http', port: 80, protocol: 'HTTP' },
      { name: 'https', port: 443, protocol: 'HTTPS', tls: { certificateRefs: [{ name: 'tls' }] } },
    ];
    const objects = [
      k8s.gatewayClass(),
      k8s.tlsSecret('shop/tls', selfSigned(['a.test', 'b.test'])),
      k8s.gateway('shop/gw', listeners, {}, { annotations: { 'trickstercache.org/http3': http3 } }),
      ...['a', 'b'].map((name) =>
        k8s.httpRoute(`shop/${name}`, { name: 'gw', sectionName }, [k8s.ruleTo('web')], {
          hostnames: [`${name}.test`],
        }),
      ),
      k8s.service('shop/web'),
      k8s.service('shop/other'),
      k8s.httpRoute('shop/c', { name: 'gw', sectionName: 'http' }, [k8s.ruleTo('other')]),
      k8s.trafficPolicy(
        'shop/limit',
        { kind: 'Service', name: limited },
        { backends: { concurrency: { maxRequests: 4 } } },
      ),
    ];
    const { text, exitCode } = validateCommand(['-'], { standardInput: Buffer.from(k8s.yamlOf(objects)) });
    expect(exitCode, text).to.equal(0);
    return text.split('\n').filter((line) => line.includes('HTTP/3'));
  }

  it('warns once for a backend', () => {
    expect(warningsOf({})).to.have.length(1);
    expect(warningsOf({})[0]).to.match(/warning: HTTPRoute shop\/a: .*limit of Service\/shop\/web\/80,/);
  });

  it('names both delayed GETs and stalled uploads', () => {
    expect(warningsOf({})[0]).to.include('even GETs to other backends').and.include('uploads can stall');
  });

  it('is silent if no HTTP/3 client reaches the limit', () => {
    for (const change of [{ http3: 'false' }, { sectionName: 'http' }, { limited: 'other' }])
      expect(warningsOf(change)).to.deep.equal([]);
  });
});
