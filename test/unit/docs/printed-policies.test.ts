/** Readers copy the first cache policy that they see, so each one must say what happens to requests with cookies. */
import { globSync, readFileSync } from 'node:fs';

import { expect } from 'chai';
import { parseAllDocuments, stringify } from 'yaml';

import { validateCommand } from '../../../src/tools/cli/validate-command.js';
import { codeBlocks, MANUAL } from '../../support/docs/pages.js';
import { migrated } from '../../support/ingress/migrated.js';
import * as k8s from '../../support/manifests.js';

const ENABLES_CACHING =
  /\bproxycache\b|\bcacheName:|\bcache[-_]name:|provider: (?:prometheus|influxdb|clickhouse|graphite)/;
const STATES_COOKIES = /requestCookies: \w|bypass:[^]*\bcookies: \[.+\]/;

/** Each exception with its reason. */
const EXCEPTIONS: Readonly<Record<string, RegExp>> = {
  "the key of a time series has the client's cookies in it": /\bprovider: /,
};

const FILES = globSync(['config/samples/**/*.yaml', 'config/chart/values.yaml', 'examples/**/*.yaml']);

describe('the cache policies that the project prints', () => {
  const documents = [
    ...MANUAL.flatMap(codeBlocks).filter(({ language }) => language !== 'promql'),
    ...FILES.map((location) => ({ location, text: readFileSync(location, 'utf8') })),
  ].flatMap(({ location, text }) => text.split(/^---$/m).map((part) => ({ location, text: part })));
  const caching = documents.filter(({ text }) => ENABLES_CACHING.test(text));

  it('say what happens to requests with cookies', () => {
    expect(caching.map(({ location }) => location).join()).to.match(/README.*docs\/.*(?:samples|examples)/);
    const silent = caching.filter(
      ({ text }) => ![STATES_COOKIES, ...Object.values(EXCEPTIONS)].some((pattern) => pattern.test(text)),
    );
    expect(silent.map(({ location }) => location)).to.deep.equal([]);
  });

  it('have no exception that is not used', () => {
    for (const [reason, pattern] of Object.entries(EXCEPTIONS))
      expect(
        caching.some(({ text }) => pattern.test(text) && !STATES_COOKIES.test(text)),
        reason,
      ).to.equal(true);
  });

  it("leave out bypass in migrate's exact conversions, of which validate tells", async () => {
    const ingress = stringify({
      apiVersion: 'networking.k8s.io/v1',
      kind: 'Ingress',
      metadata: {
        name: 'blog',
        namespace: 'shop',
        annotations: { 'trickstercache.org/handler': 'proxycache' },
      },
      spec: {
        ingressClassName: 'trickster',
        defaultBackend: { service: { name: 'web', port: { number: 80 } } },
      },
    });
    const manifests = await migrated(`${k8s.yamlOf([k8s.service('shop/web')])}\n---\n${ingress}`, {
      http: 80,
      https: 443,
    });
    const policy = parseAllDocuments(manifests).find((one) => one.get('kind') === 'TricksterCachePolicy');
    expect(String(policy)).to.contain('proxycache').and.not.contain('bypass');
    expect(validateCommand(['-'], { standardInput: Buffer.from(manifests) }).text).to.match(
      /note: TricksterCachePolicy .*bypass\.requestCookies/,
    );
  });
});
