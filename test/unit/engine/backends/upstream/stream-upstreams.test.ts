import { expect } from 'chai';
import * as fc from 'fast-check';

import type {
  EndpointUser,
  Membership,
  StreamEndpoint,
} from '../../../../../src/engine/backends/upstream/stream-endpoint.js';
import { StreamUpstreams } from '../../../../../src/engine/backends/upstream/stream-upstreams.js';
import { SecureContexts } from '../../../../../src/engine/transport/tls/secure-contexts.js';
import type { Upstream } from '../../../../../src/shared/ir/upstream.js';
import { streamUpstream } from '../../../../support/engine/stream-fixture.js';

const PORT = 'Service/ns/a/80';
const POD = { address: '10.0.0.1', port: 1 };
const CLUSTER_IP = { address: '10.96.0.1', port: 80 };
const TLS = { serverName: 'a.test', subjectAltNames: [] };

class User implements EndpointUser {
  countedBy: StreamEndpoint | undefined;
  membership: Membership = 'in-use';

  onMembership(membership: Membership): void {
    this.membership = membership;
  }
}

function endpointOf(upstreams: StreamUpstreams, key: string): StreamEndpoint | undefined {
  const endpoint = upstreams.get(key)?.choose(undefined, undefined, POD);
  return endpoint && 'add' in endpoint ? endpoint : undefined;
}

function connectedTo(first: Upstream): {
  readonly user: User;
  readonly upstreams: StreamUpstreams;
  readonly after: (...next: Upstream[]) => Membership;
} {
  const upstreams = new StreamUpstreams(new SecureContexts());
  const user = new User();
  const after = (...next: Upstream[]): Membership => {
    upstreams.apply(next, new Map());
    return user.membership;
  };
  after(first);
  endpointOf(upstreams, first.key)!.add(user);
  return { user, upstreams, after };
}

describe('StreamUpstreams', () => {
  it('keeps a connection while any use of its Service port lists its pod, after any sequence of edits', async () => {
    const own = ['/relay', '/relay~1', '/stream', '/stream/as/ns/udp~2'].map((suffix) => PORT + suffix);
    const others = [`${PORT}/relay/udp`, 'Service/ns/a/81/relay', 'Service/ns/b/80/relay'];
    const use = fc.record({
      key: fc.constantFrom(...own, ...others),
      pod: fc.constantFrom('ready', 'unready', 'absent'),
      serverName: fc.constantFrom(undefined, 'a.test', 'b.test'),
      isRefused: fc.boolean(),
    });
    const revisions = fc.array(fc.uniqueArray(use, { selector: ({ key }) => key }));
    await fc.assert(
      fc.property(revisions, (all) => {
        const { after } = connectedTo(streamUpstream(`${PORT}/relay`, [POD]));
        for (const uses of all) {
          const listing = uses.filter(({ key, pod }) => own.includes(key) && pod !== 'absent');
          const isInUse = listing.some(({ pod, isRefused }) => pod === 'ready' && !isRefused);
          const upstreams = uses.map(({ key, pod, serverName, isRefused }) =>
            streamUpstream(key, pod === 'ready' ? [POD] : [2], {
              ...(pod === 'unready' && { unreadyAddresses: [POD.address] }),
              ...(serverName !== undefined && { tls: { ...TLS, serverName } }),
              ...(isRefused && { refusal: { status: 500, reason: 'no CA' } }),
            }),
          );
          expect(after(...upstreams)).to.equal(
            isInUse ? 'in-use' : listing.length > 0 ? 'listed' : 'removed',
          );
        }
      }),
    );
  });

  it('counts a connection for the endpoint that replaces its own', () => {
    const { user, upstreams, after } = connectedTo(streamUpstream(`${PORT}/relay`, [POD]));
    const first = user.countedBy!;
    after(streamUpstream(`${PORT}/relay~1`, [POD]));
    expect(user.countedBy).to.equal(endpointOf(upstreams, `${PORT}/relay~1`));
    expect([first.hasUsers, user.countedBy!.hasUsers]).to.deep.equal([false, true]);
  });

  it('opens new connections with the new TLS settings', () => {
    const key = `${PORT}/stream`;
    const { upstreams, after } = connectedTo(streamUpstream(key, [POD], { tls: TLS }));
    after(streamUpstream(key, [POD], { tls: { ...TLS, serverName: 'b.test' } }));
    expect(endpointOf(upstreams, key)?.tls?.serverName).to.equal('b.test');
  });

  it('keeps a connection when the routing mode changes, until the port is unused', () => {
    const modes = [
      streamUpstream(`${PORT}/relay`, [POD]),
      streamUpstream(`${PORT}/relay/cluster-ip`, [CLUSTER_IP]),
    ];
    for (const [from, to] of [modes, modes.toReversed()]) {
      const { after } = connectedTo(from!);
      expect([after(to!), after()]).to.deep.equal(['listed', 'removed']);
    }
  });

  it('lets no use of the cluster IP keep a pod that another use has lost', () => {
    const { after } = connectedTo(streamUpstream(`${PORT}/relay`, [POD]));
    const ofService = streamUpstream(`${PORT}/relay/cluster-ip`, [CLUSTER_IP]);
    expect(after(streamUpstream(`${PORT}/relay`, []), ofService)).to.equal('removed');
  });

  it('keeps a connection to a former address of an ExternalName Service when its settings change', () => {
    const named = { externalName: 'db.example.test' };
    const { after } = connectedTo(streamUpstream(`${PORT}/relay`, [POD], named));
    after(streamUpstream(`${PORT}/relay`, [2], named));
    expect(after(streamUpstream(`${PORT}/relay~1`, [2], named))).to.equal('listed');
  });

  it('leaves its users alone when everything is closed', () => {
    const { user, upstreams } = connectedTo(streamUpstream(`${PORT}/relay`, [POD]));
    upstreams.close();
    expect(user.membership).to.equal('in-use');
  });
});
