import { mock } from 'node:test';

import { expect } from 'chai';
import type { Certificate } from '../../../../../src/shared/ir/tls.js';
import type { UpstreamEndpoint, Upstream } from '../../../../../src/shared/ir/upstream.js';
import { TestAuthority } from '../../../../support/certificates.js';
import { SecretBytes } from '../../../../../src/shared/util/secret-bytes.js';
import {
  isUnavailable,
  type EndpointConnector,
} from '../../../../../src/engine/pipeline/exchange/backend/upstream.js';
import { UpstreamRegistry } from '../../../../../src/engine/backends/upstream/upstream-registry.js';
import { SecureContexts } from '../../../../../src/engine/transport/tls/secure-contexts.js';
import type { ClientTlsOptions } from '../../../../../src/engine/transport/transport.js';

class FakeConnector implements EndpointConnector {
  state = 'open';

  constructor(
    readonly endpoint: UpstreamEndpoint,
    readonly tls: ClientTlsOptions | undefined,
  ) {}

  open(): never {
    throw new Error('not asked');
  }

  retire(): void {
    this.state = 'retired';
  }

  close(): void {
    this.state = 'closed';
  }
}

describe('UpstreamRegistry', () => {
  let made: FakeConnector[];
  let registry: UpstreamRegistry;

  beforeEach(() => {
    made = [];
    registry = new UpstreamRegistry<EndpointConnector>(new SecureContexts(), (_upstream, endpoint, tls) => {
      const connector = new FakeConnector(endpoint, tls);
      made.push(connector);
      return connector;
    });
  });

  const upstream = (ports: readonly number[], extra: Partial<Upstream> = {}): Upstream => ({
    key: 'u',
    protocol: 'http',
    endpoints: ports.map((port) => ({ address: '10.0.0.1', port })),
    connectTimeoutMs: 1000,
    ...extra,
  });

  function apply(value: Upstream, certificates: readonly Certificate[] = []): void {
    registry.apply([value], new Map(certificates.map((certificate) => [certificate.key, certificate])));
  }

  function ports(count: number, preferred?: string, avoided?: UpstreamEndpoint): (number | string)[] {
    return Array.from({ length: count }, () => {
      const choice = registry.get('u')!.choose(preferred, avoided && [avoided]);
      return isUnavailable(choice) ? `${String(choice.status)} ${choice.reason}` : choice.endpoint.port;
    });
  }

  it('sends only its own sessions to an endpoint that is about to end, and lets go of idle connections', () => {
    apply(upstream([1, 2]));
    const [staying, leaving] = upstream([1, 2]).endpoints;
    apply({ ...upstream([]), endpoints: [staying!, { ...leaving!, isLeaving: true }] });
    expect(ports(3)).to.deep.equal([1, 1, 1]);
    expect(ports(1, '10.0.0.1:2')).to.deep.equal([2]);
    expect(made.map(({ state }) => state)).to.deep.equal(['open', 'retired', 'open']);
    apply(upstream([1]));
    expect(ports(1, '10.0.0.1:2')).to.deep.equal([1]);
    expect(made[2]!.state).to.equal('retired');
  });

  it('takes endpoints in turn, prefers and avoids as requested', () => {
    apply(upstream([1, 2, 3]));
    expect(ports(4)).to.deep.equal([1, 2, 3, 1]);
    expect(ports(2, '10.0.0.1:3')).to.deep.equal([3, 3]);
    expect(ports(1, '10.0.0.1:9')).to.deep.equal([2]);
    expect(new Set(ports(6, undefined, made[2]!.endpoint))).to.deep.equal(new Set([1, 2]));
    apply(upstream([1]));
    expect(ports(1, undefined, made[0]!.endpoint)).to.deep.equal([1]);
  });

  it('keeps the target and the connectors of endpoints that stay', () => {
    apply(upstream([1, 2]));
    const target = registry.get('u');
    apply(upstream([2, 3]));
    expect(registry.get('u')).to.equal(target);
    expect(made.map(({ endpoint, state }) => [endpoint.port, state])).to.deep.equal([
      [1, 'retired'],
      [2, 'open'],
      [3, 'open'],
    ]);
    expect(ports(2).sort()).to.deep.equal([2, 3]);
  });

  it('does nothing for the same object', () => {
    const same = upstream([1]);
    apply(same);
    apply(same);
    expect(made).to.have.length(1);
  });

  it('connects anew when protocol, TLS or connect timeout change', () => {
    apply(upstream([1]));
    apply(upstream([1], { connectTimeoutMs: 5 }));
    apply(upstream([1], { protocol: 'h2c', connectTimeoutMs: 5 }));
    const tls = { serverName: 'a.test', subjectAltNames: [] };
    apply(upstream([1], { protocol: 'h2c', connectTimeoutMs: 5, tls }));
    expect(made.map(({ state }) => state)).to.deep.equal(['retired', 'retired', 'retired', 'open']);
    expect(made[3]!.tls).to.include({ serverName: 'a.test' });
    expect(made[3]!.tls?.alpn).to.deep.equal(['h2']);
    apply(upstream([1, 2], { protocol: 'h2c', connectTimeoutMs: 5, tls: { ...tls } }));
    expect(made[3]!.state).to.equal('open');
  });

  it('drops what was verified by another CA, and verifies by the new one', () => {
    const [one, two] = [new TestAuthority(), new TestAuthority()];
    const trusting = (authority: TestAuthority): Partial<Upstream> => ({
      tls: { serverName: 'a.test', subjectAltNames: [], caBundle: authority.certificate },
    });
    apply(upstream([1, 2], trusting(one)));
    apply(upstream([1, 2], trusting(two)));
    expect(made.map(({ state }) => state)).to.deep.equal(['retired', 'retired', 'open', 'open']);
    // Sessions are resumed within a context only, so none of the old CA's is.
    expect(made[2]!.tls?.context).to.not.equal(made[0]!.tls?.context);
    apply(upstream([2], trusting(two)));
    expect(made[3]!.state).to.equal('open');
    expect(made).to.have.length(4);
  });

  it('has no endpoint, or refuses, or cannot make TLS: nothing is sent', () => {
    apply(upstream([]));
    expect(ports(1)).to.deep.equal(['503 the upstream has no endpoint']);
    apply(upstream([1], { refusal: { status: 500, reason: 'policy' } }));
    expect(ports(1)).to.deep.equal(['500 policy']);
    const tls = { serverName: 'a.test', subjectAltNames: [], clientCertificate: 'Secret/a/b' };
    apply(upstream([1], { tls }));
    expect(ports(1)).to.deep.equal(['500 client certificate Secret/a/b is missing']);
    const bad = { key: 'Secret/a/b', chain: 'no PEM', privateKey: new SecretBytes('secret-key-text') };
    apply(upstream([1], { tls }), [bad]);
    expect(ports(1)[0]).to.match(/^500 cannot set up TLS to u/);
    expect(ports(1)[0]).not.to.contain('secret-key-text');
    apply(upstream([1]));
    expect(ports(1)).to.deep.equal([1]);
  });

  afterEach(() => {
    mock.timers.reset();
  });

  it('keeps a session on its endpoint while a removed upstream drains', () => {
    apply(upstream([1, 2, 3]));
    const target = registry.get('u')!;
    registry.apply([], new Map());
    const { address, port } = made[1]!.endpoint;
    for (let request = 0; request < 3; request++)
      expect(target.choose(`${address}:${port}`, undefined)).to.equal(made[1]);
  });

  it('sends nothing to a removed upstream whose limit has ended with it', () => {
    apply(
      upstream([1], {
        concurrency: { maxRequests: 1, queueSize: 1, queueTimeoutMs: 1, waitsForEndpoints: false },
      }),
    );
    const target = registry.get('u')!;
    expect(target.choose(undefined, undefined)).to.equal(made[0]);
    registry.apply([], new Map());
    expect(isUnavailable(target.choose(undefined, undefined))).to.equal(true);
  });

  it('retires what is no longer configured, refuses its requests after 15 s, and closes', () => {
    mock.timers.enable({ apis: ['setTimeout'] });
    apply(upstream([1]));
    const target = registry.get('u')!;
    registry.apply([], new Map());
    expect(registry.get('u')).to.equal(undefined);
    mock.timers.tick(14_999);
    expect(target.choose(undefined, undefined)).to.equal(made[0]);
    mock.timers.tick(1);
    expect(isUnavailable(target.choose(undefined, undefined))).to.equal(true);
    expect(made[0]!.state).to.equal('retired');
    apply(upstream([1]));
    registry.close();
    expect(made[1]!.state).to.equal('closed');
  });
});
