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

/** The CPU time of a scenario compared with nginx, such as "9% less". */
function comparison(scenario: string): string {
  return quote(PERFORMANCE, new RegExp(`\`${scenario}\` \\| ([^|]*?) than nginx`));
}

/** The gateway's CPU time as a multiple of nginx's: one value, or one for each end of a range. */
function ratios(scenario: string): readonly number[] {
  const cells = quote(PERFORMANCE, new RegExp(`\`${scenario}\` \\| (.*) \\|`)).split(' | ');
  const [own = [], nginx = []] = cells.map((cell) =>
    quote(cell, /^[\d. to]+/)
      .split('to')
      .map(Number),
  );
  return own.map((time, index) => time / (nginx[index] ?? NaN));
}

function largeHits(): string {
  const percents = ['disk-100k', 'disk-2m', 'disk-50m'].flatMap(ratios).map((ratio) => 100 * (ratio - 1));
  percents.push(Number(quote(comparison('hit-100k'), /^(\d+)% more$/)));
  return `${Math.round(Math.min(...percents))} to ${Math.round(Math.max(...percents))}% more`;
}

/** Each statement of the README's results, rebuilt from the page that it comes from. */
function statements(): readonly string[] {
  const mixed = sectionOf('docs/performance.md', 'Production traffic');
  const newRoute = quote(PERFORMANCE, /^\| The same with 5,000 routes.*/m);
  const storing = ratios('disk-store').map((ratio) => ratio.toFixed(1));
  return [
    quote(CONFORMANCE, /Gateway API v[\d.]+/),
    `${quote(read('docs/reference/cache-tests.md'), /^\| That policy \| (\d+ of \d+)/m)} required tests`,
    `among 5,000 | Serves after ${quote(newRoute, /p50 (\d+ ms)/)} (p99: ${quote(newRoute, /p99 (\d+ ms)/)})`,
    `24-hour dashboard | Prometheus reads ${quote(PERFORMANCE, /^\| 24 h, .* \| ([\d.]+%) \|$/m)}`,
    quote(mixed, /[\d,]+ requests per second/),
    quote(mixed, /to \d+ hosts/),
    `${quote(mixed, /(\d+%) of the requests are cache hits/)} cache hits`,
    ...[/^\| CPU time per request.*/m, /^\| p99.*/m, /^\| Memory.*/m].map((row) => quote(mixed, row)),
    quote(mixed, /\d+ to \d+% more CPU time/),
    quote(PERFORMANCE, /In the first \d+ s/),
    `${quote(PERFORMANCE, /(p99 is [\d.]+ to [\d.]+ s),/)} ${quote(PERFORMANCE, /\(nginx: usually .*?\)/)}`,
    `Cache hit, 1 KB | ${comparison('hit-1k')}`,
    `evicts constantly | ${comparison('site-zipf')}`,
    `Proxied request, 1 KB | ${comparison('h1-1k')}`,
    `100 KB to 50 MB, without TLS | ${largeHits()}`,
    `Proxied download, 10 MB | ${comparison('h1-10m')}`,
    `TLS to the backend | ${comparison('backend-tls')}`,
    `Storing on disk | ${storing.join(' to ')} times`,
    `from a file) | ${ratios('redis-10k').map(Math.round).join()} times`,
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
