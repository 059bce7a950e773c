/** Puts the pods, and the outside hosts that a recording names, on the loopback interface of a private namespace. */
import { execFileSync } from 'node:child_process';
import { readlinkSync, writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';

import { GATEWAY_ADDRESS, PODS, type Recording } from './recording.js';

/** An annotation can name any host, and the gateway would call it. */
export function requireIsolation(): void {
  const outer = process.env['OUTER_MOUNTS'] ?? '';
  const hasOwnMounts = outer !== '' && outer !== readlinkSync('/proc/self/ns/mnt');
  if (Object.keys(networkInterfaces()).join() !== 'lo' || !hasOwnMounts)
    throw new Error(
      'this needs mount and network namespaces with only loopback: use make test-ingress-nginx',
    );
}

export function simulateNetwork(recordings: readonly Recording[], directory: string): void {
  execFileSync('ip', ['route', 'add', 'local', '10.0.0.0/8', 'dev', 'lo']);
  const names = new Set(
    JSON.stringify(recordings).match(/\b(?:[a-z\d-]+\.)+(?:test|svc\.cluster\.local)\b/g),
  );
  const hosts = [...names].flatMap((name) =>
    addressesOf(name)
      .slice(0, 1)
      .map((address) => `${address} ${name} ${name}.\n`),
  );
  // A resolver daemon on a Unix socket would take queries out of the network namespace.
  const files = { hosts: `127.0.0.1 localhost\n${hosts.join('')}`, 'nsswitch.conf': 'hosts: files\n' };
  for (const [name, content] of Object.entries(files)) {
    writeFileSync(join(directory, name), content);
    execFileSync('mount', ['--bind', join(directory, name), `/etc/${name}`]);
  }
}

function addressesOf(name: string): readonly string[] {
  const [label = ''] = name.split('.');
  if (name.endsWith('.outside.test')) return PODS.get(label === 'sso' ? 'auth' : 'outside') ?? [];
  return name.endsWith('.test') ? [GATEWAY_ADDRESS] : (PODS.get(label) ?? []);
}
