import { expect } from 'chai';

import { ControlSlot } from '../../../../../src/engine/pipeline/access/control-slot.js';
import { ListenerRuntimes } from '../../../../../src/engine/runtime/data-plane/listener-runtimes.js';
import { SecureContexts } from '../../../../../src/engine/transport/tls/secure-contexts.js';
import type { ServerContextOptions } from '../../../../../src/engine/transport/tls/server-context.js';
import { DEFAULT_LISTENER_SETTINGS, type Listener } from '../../../../../src/shared/ir/listener.js';
import type { ClientValidation } from '../../../../../src/shared/ir/tls.js';
import { SecretBytes } from '../../../../../src/shared/util/secret-bytes.js';
import { doAtOnce } from '../../../../../src/shared/util/async/steps.js';
import { selfSigned, TestAuthority } from '../../../../support/certificates.js';

const { certificate, privateKey } = selfSigned(['a.test']);
const caBundle = new TestAuthority('Client CA').certificate;
const certificates = new Map([
  ['Secret/ns/a', { key: 'Secret/ns/a', chain: certificate, privateKey: new SecretBytes(privateKey) }],
]);

class RecordingContexts extends SecureContexts {
  readonly seen: ServerContextOptions[] = [];

  override server(options: ServerContextOptions): ReturnType<SecureContexts['server']> {
    this.seen.push(options);
    return super.server(options);
  }
}

function listener(mode: ClientValidation['mode'] | undefined): Listener {
  return {
    key: 'tcp/[::]:443',
    address: '::',
    port: 443,
    transport: 'tcp',
    protocol: 'tls',
    settings: DEFAULT_LISTENER_SETTINGS,
    servers: [
      {
        hostname: 'a.test',
        listeners: ['Gateway/ns/edge/https'],
        tls: { certificates: ['Secret/ns/a'], ...(mode && { clientValidation: { mode, caBundle } }) },
        application: { type: 'http', virtualHosts: [] },
      },
    ],
  };
}

const slotOf = (key: string): ControlSlot => new ControlSlot(key);

describe('ListenerRuntimes', () => {
  it('reads certificates only for servers that come and those that have another one, with pauses', () => {
    const contexts = new RecordingContexts();
    const runtimes = new ListenerRuntimes({ contexts, transport: 'epoll', slotOf, onFault: () => undefined });
    const base = listener(undefined);
    const servers = Array.from({ length: 10 }, (_, index) => ({
      ...base.servers[0]!,
      hostname: `${index}.test`,
    }));
    const pausesFor = (count: number, known = certificates): number =>
      [...runtimes.compile(new Map([[base.key, { ...base, servers: servers.slice(0, count) }]]), known)]
        .length;
    expect(pausesFor(9)).to.equal(2);
    expect(pausesFor(10)).to.equal(0);
    expect(contexts.seen).to.have.length(10);
    pausesFor(10, new Map([...certificates].map(([key, renewed]) => [key, { ...renewed }])));
    expect(contexts.seen).to.have.length(20);
  });

  for (const { mode, sends, knows } of [
    { mode: undefined, sends: 'none', knows: undefined },
    { mode: 'require', sends: 'require', knows: caBundle },
    // Who accepts every certificate verifies none: a signature that fails would end the connection.
    { mode: 'insecure-fallback', sends: 'request', knows: undefined },
  ] as const) {
    it(`requests client certificates as ${mode ?? 'nobody'} wants it`, () => {
      const contexts = new RecordingContexts();
      const faults: string[] = [];
      const runtimes = new ListenerRuntimes({
        contexts,
        transport: 'epoll',
        slotOf,
        onFault: (server, problem) => faults.push(`${server}: ${problem}`),
      });
      const one = listener(mode);
      const compiled = doAtOnce(runtimes.compile(new Map([[one.key, one]]), certificates));
      expect(faults).to.deep.equal([]);
      expect(contexts.seen.map(({ clientCa }) => clientCa)).to.deep.equal([knows]);
      expect(compiled.get(one.key)?.tlsServers.find('a.test')?.tls?.find('').clientCertificate).to.equal(
        sends,
      );
    });
  }
});
