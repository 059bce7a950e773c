import { expect } from 'chai';

import {
  coversHostname,
  hostnameChain,
  intersectHostnames,
} from '../../../../../src/control-plane/graph/references/hostname.js';

/** One label ends in the other, so a suffix need not begin at a dot. */
const LABELS = ['a', 'ba'];
const namesUpTo = (labels: number): readonly string[] =>
  labels === 0
    ? []
    : LABELS.flatMap((label) => [label, ...namesUpTo(labels - 1).map((rest) => `${label}.${rest}`)]);
const HOSTNAMES = ['', ...namesUpTo(3).flatMap((name) => [name, `*.${name}`])];
const PAIRS = HOSTNAMES.flatMap((a) => HOSTNAMES.map((b) => [a, b] as const));
const HOSTS = namesUpTo(4);

/** What a person would say a hostname matches. */
function matches(pattern: string, host: string): boolean {
  if (pattern === '') return true;
  if (!pattern.startsWith('*.')) return pattern === host;
  return host.endsWith(pattern.slice(1)) && host.length > pattern.length - 1;
}

describe('hostname', () => {
  it('has in common exactly the hosts that both match', () => {
    for (const [a, b] of PAIRS) {
      const both = HOSTS.filter((host) => matches(a, host) && matches(b, host)).join();
      const expected = HOSTNAMES.find((one) => HOSTS.filter((host) => matches(one, host)).join() === both);
      expect(intersectHostnames(a, b), `"${a}" and "${b}"`).to.equal(expected);
    }
  });

  it('lists in its chain what covers it, most specific first', () => {
    expect(hostnameChain('a.b.test')).to.deep.equal(['a.b.test', '*.b.test', '*.test', '']);
    expect(hostnameChain('*.b.test')).to.deep.equal(['*.b.test', '*.test', '']);
    expect(hostnameChain('')).to.deep.equal(['']);
    for (const [outer, inner] of PAIRS)
      expect(hostnameChain(inner).includes(outer), `"${outer}" and "${inner}"`).to.equal(
        coversHostname(outer, inner),
      );
  });
});
