/** What `make fuzz` has found. It prints an input or a shape in the form that these tables take. */
import { expect } from 'chai';

import { growthProblemOf, type Shape } from '../support/fuzz/growth.js';
import { type Target, type TargetName, TARGETS } from '../support/fuzz/target.js';

const FAULTS: readonly (readonly [title: string, target: TargetName, input: string])[] = [
  ['DATA before HEADERS', 'http2-backend', '\0\0\x01\x01a'],
  ['a body of one empty DATA frame', 'http2-client', '\x01\x04\x01\x06\x83\x87\x84\x01\x01a\0\x01\x01\0'],
  ['a status that is no number', 'annotations', 'configuration-snippet=more_set_headers -s 4x4 "A: b";'],
];

const LOCATION = 'configuration-snippet=';
const SERVER = 'server-snippet=location /a {';
const HEAD_END = ' HTTP/1.1\r\nHost: a.test\r\n\r\n';

const SHAPES: readonly (readonly [title: string, target: TargetName, shape: Shape])[] = [
  ['malformed escapes', 'query-matches', ['GET /?', { repeat: '%&' }, HEAD_END]],
  ['malformed escapes', 'rewrites', ['GET /?', { repeat: '%&' }, HEAD_END]],
  ['unsupported directives', 'annotations', [LOCATION, { repeat: 'unknown;' }]],
  ['a word with many braces', 'annotations', [`${LOCATION}a `, { repeat: '${' }, ';']],
  ['try_files', 'annotations', [SERVER, { repeat: 'try_files a =404;' }, '}']],
  ['proxy_pass', 'annotations', [SERVER, { repeat: 'proxy_pass http://a;' }, '}']],
  ['proxy_pass with a variable', 'annotations', [`${SERVER}set $b c;`, { repeat: 'proxy_pass http://$b;' }, '}']],
  ['proxy_pass with a long variable', 'annotations', [`${SERVER}set $b c/`, { repeat: 'a' }, ';', { repeat: 'proxy_pass http://$b;' }, '}']],
  ['problems in a location with a long path', 'annotations', ['server-snippet=location /', { repeat: 'a' }, ' {', { repeat: 'root a;' }, '}']],
]; // prettier-ignore

async function withTarget(name: TargetName, use: (target: Target) => void): Promise<void> {
  const target = await TARGETS[name].load();
  try {
    use(target);
  } finally {
    await target.close?.();
  }
}

describe('an input that was once mishandled', () => {
  for (const [title, name, input] of FAULTS) {
    it(`is handled correctly: ${name}, ${title}`, () =>
      withTarget(name, (target) => {
        target.check(input);
      }));
  }
});

describe('the cost of an input grows with its size, and no faster [extended]', () => {
  for (const [title, name, shape] of SHAPES) {
    it(`${name}, ${title}`, () =>
      withTarget(name, (target) => {
        expect(growthProblemOf(target, shape)).to.equal(undefined);
      }));
  }
});

describe('the seeds of `make fuzz` [extended]', () => {
  for (const name of Object.keys(TARGETS) as TargetName[]) {
    it(`pass the checks of their target: ${name}`, () =>
      withTarget(name, (target) => {
        expect(target.seeds.length).to.be.above(1);
        for (const seed of target.seeds) target.check(seed);
      }));
  }
});
