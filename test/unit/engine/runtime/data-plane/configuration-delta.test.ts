import { expect } from 'chai';

import {
  configurationDelta,
  isEmptyDelta,
} from '../../../../../src/engine/runtime/data-plane/configuration-delta.js';
import { ConfigurationTables } from '../../../../../src/engine/runtime/data-plane/configuration-tables.js';
import {
  EMPTY_CONFIGURATION,
  type ProxyConfiguration,
} from '../../../../../src/shared/ir/proxy-configuration.js';
import { SecretBytes } from '../../../../../src/shared/util/secret-bytes.js';
import { simpleConfiguration } from '../../../../support/engine/simple-configuration.js';
import type { VirtualHost } from '../../../../../src/shared/ir/http.js';

const host = (key: string, routes: readonly string[] = []) => ({ key, hostname: key, routes });
const withHosts = (...virtualHosts: readonly VirtualHost[]): ProxyConfiguration => ({
  ...EMPTY_CONFIGURATION,
  virtualHosts,
});

describe('configurationDelta', () => {
  it('is empty for the same elements in a new list', () => {
    const a = host('a');
    expect(isEmptyDelta(configurationDelta(withHosts(a), withHosts(a)))).to.equal(true);
  });

  it('holds what is new, what is another object, and the keys of what is gone', () => {
    const [a, b, c] = [host('a'), host('b'), host('c')];
    const b2 = host('b', ['r']);
    expect(configurationDelta(withHosts(a, b), withHosts(b2, c))).to.deep.equal({
      virtualHosts: { upserts: [b2, c], removals: ['a'] },
    });
  });

  it('holds only the hosts that come and go of a listener with many', () => {
    const base = simpleConfiguration({ port: 80, origins: [] });
    const withKeys = (...keys: readonly string[]): ProxyConfiguration => ({
      ...base,
      listeners: base.listeners.map((listener) => ({
        ...listener,
        servers: listener.servers.map((server) => ({
          ...server,
          application: { type: 'http', virtualHosts: keys },
        })),
      })),
    });
    const [before, after] = [withKeys('a', 'b', 'd'), withKeys('b', 'c', 'd')];
    const delta = configurationDelta(before, after);
    const [{ key } = { key: '' }] = base.listeners;
    expect(delta).to.deep.equal({
      servers: [{ listener: key, server: '', removed: ['a'], added: ['c'] }],
    });
    const tables = new ConfigurationTables(undefined, configurationDelta(EMPTY_CONFIGURATION, before));
    expect([...new ConfigurationTables(tables, delta).listeners.values()]).to.deep.equal(after.listeners);
  });

  it('holds only the servers that come and go, and the others stay the same objects in a worker', () => {
    const base = simpleConfiguration({ port: 80, origins: [] });
    const listener = base.listeners[0]!;
    const servers = ['a', 'b', 'c'].map((hostname) => ({ ...listener.servers[0]!, hostname }));
    const from = (start: number): ProxyConfiguration => ({
      ...base,
      listeners: [{ ...listener, servers: servers.slice(start, start + 2) }],
    });
    const delta = structuredClone(configurationDelta(from(0), from(1)));
    expect(delta.servers?.map(({ server }) => server)).to.deep.equal(['a', 'c']);
    const before = new ConfigurationTables(undefined, configurationDelta(EMPTY_CONFIGURATION, from(0)));
    const after = new ConfigurationTables(before, delta).listeners.get(listener.key);
    expect(after?.servers).to.deep.equal(servers.slice(1));
    expect(after?.servers[0]).to.equal(before.listeners.get(listener.key)?.servers[1]);
  });

  it('reveals private keys only here, as plain text that can be cloned', () => {
    const certificates = [{ key: 'Secret/a/b', chain: 'PEM', privateKey: new SecretBytes('KEY') }];
    const delta = configurationDelta(EMPTY_CONFIGURATION, { ...EMPTY_CONFIGURATION, certificates });
    expect(structuredClone(delta).certificates?.upserts).to.deep.equal([
      { key: 'Secret/a/b', chain: 'PEM', privateKey: 'KEY' },
    ]);
  });

  it('leads tables from one configuration to the next', () => {
    const first = withHosts(host('a'), host('b'));
    const second = withHosts(host('b', ['r']), host('c'));
    const before = new ConfigurationTables(undefined, configurationDelta(EMPTY_CONFIGURATION, first));
    const after = new ConfigurationTables(before, configurationDelta(first, second));
    expect([...after.virtualHosts.values()]).to.have.deep.members([...second.virtualHosts]);
    expect([...before.virtualHosts.values()]).to.have.deep.members([...first.virtualHosts]);
    expect(after.routes).to.equal(before.routes);
  });
});
