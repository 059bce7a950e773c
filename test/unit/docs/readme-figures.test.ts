import { readFileSync } from 'node:fs';

import { expect } from 'chai';

import { sectionOf } from '../../support/docs/pages.js';

const read = (file: string): string => readFileSync(file, 'utf8');
const withoutLinks = (text: string): string => text.replaceAll(/\[([^\]]*)\]\([^)]*\)/g, '$1');

const README = read('README.md');
const PERFORMANCE = read('docs/performance.md');
const CONFORMANCE = read('docs/reference/conformance.md');

/** The first group of the pattern, or else its whole match. */
function quote(page: string, pattern: RegExp): string {
  const match = pattern.exec(page);
  if (!match) throw new Error(`the README's source has no text that matches ${String(pattern)}`);
  return match[1] ?? match[0];
}

/** A row of the table for mixed traffic, in the README's form. */
function withPeers(section: string, row: RegExp): string {
  const [, own, nginx, envoy] = quote(section, row).replace(/ \|$/, '').split(' | ');
  return `${own} (nginx: ${nginx}, Envoy: ${envoy})`;
}

/** Each statement of the README's results, rebuilt from the page that it comes from. */
function statements(): readonly string[] {
  const mixed = sectionOf('docs/performance.md', 'Production traffic');
  const newRoute = quote(PERFORMANCE, /^\| The same with 5,000 routes.*/m);
  return [
    quote(CONFORMANCE, /Gateway API v[\d.]+/),
    `${quote(read('docs/reference/cache-tests.md'), /^\| That policy \| (\d+ of \d+)/m)} required tests`,
    `among 5,000 | Serves after ${quote(newRoute, /p50 (\d+ ms)/)} (p99: ${quote(newRoute, /p99 (\d+ ms)/)}), plus a wait of ${quote(PERFORMANCE, /its default \[adds (\d+ s)/)} for its policies`,
    `24-hour dashboard | Prometheus reads ${quote(PERFORMANCE, /^\| 24 h, .* \| ([\d.]+%) \|$/m)}`,
    `mixed traffic | ${withPeers(mixed, /^\| CPU time per request.*/m)}`,
    `Memory on that traffic | ${withPeers(mixed, /^\| Memory.*/m)}`,
  ];
}

describe('the README', () => {
  const results = withoutLinks(sectionOf('README.md', 'Results'));

  it('gives the same results as the pages that they come from', () => {
    expect(statements().filter((statement) => !results.includes(statement))).to.deep.equal([]);
  });

  it('has no result that is not compared with its page', () => {
    const rest = statements().reduce((text, statement) => text.replace(statement, ''), results);
    expect(rest.split('\n').filter((line) => /\d/.test(line))).to.deep.equal([]);
  });

  it('claims five conformance profiles only if all their tests pass', () => {
    const rows = [...CONFORMANCE.matchAll(/^\| (GATEWAY-\w+) \| \w+ \| \d+ \| (\d+ \| \d+) \|$/gm)];
    expect(results).to.include('All five profiles, core and extended, none skipped');
    expect(new Set(rows.map(([, profile]) => profile)).size).to.equal(5);
    expect(rows.map(([, , failedAndSkipped]) => failedAndSkipped)).to.deep.equal(Array(10).fill('0 | 0'));
  });

  it('installs the version of the Gateway API that the conformance page names', () => {
    expect(quote(README, /gateway-api\/releases\/download\/(v[\d.]+)/)).to.equal(
      quote(CONFORMANCE, /Gateway API (v[\d.]+)/),
    );
  });

  it('names the license of package.json', () => {
    expect(quote(README, /Apache License ([\d.]+)/)).to.equal(
      quote(read('package.json'), /"license": "Apache-([\d.]+)"/),
    );
  });
});
