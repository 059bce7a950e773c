/** The examples of the two policy references are valid, and their sections say which fields they cannot do without. */
import { readFileSync } from 'node:fs';

import { expect } from 'chai';
import { isPair, isScalar, parse, parseDocument, stringify, visit } from 'yaml';

import { validateCommand } from '../../../src/tools/cli/validate-command.js';
import { AUTHORITY, ExampleState, manifestOf } from '../../support/docs/example-state.js';
import { codeBlocks } from '../../support/docs/pages.js';
import * as k8s from '../../support/manifests.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';

const CONFIGURATION = {
  kubernetes: { defaults: { filters: true, optional_telemetry: true } },
  geoip: { country_database: 'test/support/geoip/city.mmdb' },
};

/** The objects that the examples name. */
const OBJECTS = [
  k8s.secret('shop/users', { auth: 'alice:{SHA}tiY7sUhYKUwI5L3866kDY+ENcrQ=' }),
  k8s.secret('shop/digest-users', { auth: `alice:shop:${'0'.repeat(32)}` }),
  k8s.secret('shop/oidc', { 'client-secret': 'secret' }),
  k8s.secret('shop/api-keys', { billing: 'k'.repeat(32) }),
  k8s.configMap('shop/client-ca', { 'ca.crt': AUTHORITY.certificate }),
  k8s.serviceAt('shop/oauth2-proxy', 4180, { port: 4180 }),
  k8s.manifest('TricksterFilter', 'shop/tenant', { source: 'export function onRequest() {}' }),
];

const POLICIES = {
  'docs/reference/traffic-policy.md': (spec: object) => k8s.trafficPolicy('shop/example', 'shop', spec),
  'docs/reference/cache-policy.md': (spec: object) =>
    k8s.cachePolicy('shop/shop-cache', 'shop', {
      handler: 'proxycache',
      bypass: { requestCookies: 'NeverStore' },
      ...spec,
    }),
};

/** Returns the example once without each of its fields, by the field's path. */
function omissionsOf(example: string): ReadonlyMap<string, string> {
  const omissions = new Map<string, string>();
  const keyOf = (node: unknown) => (isPair(node) && isScalar(node.key) ? [String(node.key.value)] : []);
  const forEachField = (act: (path: string) => symbol | undefined) => {
    const document = parseDocument(example);
    visit(document, {
      Pair: (_, pair, parents) => act([...parents, pair].flatMap(keyOf).slice(1).join('.')),
    });
    return String(document);
  };
  forEachField((path) => {
    if (path.includes('.'))
      omissions.set(
        path,
        forEachField((one) => (one === path ? visit.REMOVE : undefined)),
      );
    return undefined;
  });
  return omissions;
}

for (const [page, policyOf] of Object.entries(POLICIES))
  describe(page, () => {
    const sections = readFileSync(page, 'utf8')
      .split(/^#{2,3} /m)
      .slice(1);
    let directory: TemporaryDirectory;

    before(() => (directory = new TemporaryDirectory()));
    after(() => {
      directory.remove();
    });

    function validate(example: string, strict: boolean) {
      const state = new ExampleState(directory);
      state.addYaml({ text: k8s.yamlOf([...OBJECTS, policyOf((parse(example) as { spec: object }).spec)]) });
      const config = directory.write('configuration.yaml', stringify(CONFIGURATION));
      return validateCommand(['-'], {
        config,
        strict,
        standardInput: Buffer.from(manifestOf(state.objects)),
      });
    }

    it('has an example and a link to a guide in each section', () => {
      expect(codeBlocks(page)).to.have.length(sections.length).and.have.length.above(10);
      for (const section of sections)
        expect(section).to.match(/See \[.+\]\(\.\.\/.+\)\.\n\n```yaml\nspec:\n/);
    });

    for (const [index, { heading, text }] of codeBlocks(page).entries()) {
      it(`has a valid example of ${heading}`, () => {
        const { exitCode, text: report } = validate(text, true);
        expect(exitCode, report).to.equal(0);
      });

      it(`marks the fields that the example of ${heading} requires`, () => {
        const alternatives = /\*\*Required:.*/.exec(sections[index] ?? '')?.[0] ?? '';
        const rows = (sections[index] ?? '').replaceAll('[]', '').split('\n');
        for (const [path, example] of omissionsOf(text)) {
          const row = rows.find((one) => one.startsWith(`| \`${path}\` |`));
          if (row === undefined || alternatives.includes(`\`${path.split('.').at(-1)}\``)) continue;
          const { exitCode, text: report } = validate(example, false);
          expect(row.includes('**required**'), `${path}\n${report}`).to.equal(exitCode !== 0);
        }
      });
    }
  });
