import { expect } from 'chai';

import type { AnyObject } from '../../../../src/control-plane/apis/objects.js';
import { createTranslator } from '../../../../src/control-plane/translation/translate.js';
import * as k8s from '../../../support/manifests.js';
import { clusterFrom, objectFrom } from '../../../support/translation/cluster.js';
import { fakeLibraries } from '../../../support/translation/fake-libraries.js';
import { CONTROLLER_NAME, testInput, testSettings } from '../../../support/translation/settings.js';

const PATTERN = '/files/[a-z]{600}';

const createdOn = (day: number) => ({ creationTimestamp: `2026-01-0${day}T00:00:00Z` });

const BASE = [
  k8s.gatewayClass('trickster', { controllerName: CONTROLLER_NAME }),
  k8s.gateway(
    'infra/edge',
    [{ name: 'http', port: 80, protocol: 'HTTP', allowedRoutes: { namespaces: { from: 'All' } } }],
    {},
    createdOn(1),
  ),
].map((object) => objectFrom(object));

function routeOf(namespace: string, name: string, day: number, value = PATTERN): AnyObject {
  const spec = {
    parentRefs: [{ namespace: 'infra', name: 'edge' }],
    hostnames: [`${name}.${namespace}.test`],
    rules: [{ matches: [{ path: { type: 'RegularExpression', value } }] }, {}],
  };
  return objectFrom(k8s.manifest('HTTPRoute', `${namespace}/${name}`, spec, createdOn(day)));
}

describe('the limits on regular expressions', () => {
  let translate: (...objects: AnyObject[]) => { readonly served: string[]; readonly statuses: string };

  beforeEach(() => {
    const translator = createTranslator(testSettings({ maxNamespacePatternSize: 1000 }), fakeLibraries());
    translate = (...objects) => {
      const { configuration, statuses } = translator(testInput(clusterFrom([...BASE, ...objects])));
      const served = [...configuration.routes].map(({ namespace, name, rules }) => {
        const states = rules.map(({ matches, refusal }) =>
          refusal ? `500 at ${matches[0]?.path.value}` : matches[0]?.path.type,
        );
        return `${namespace}/${name}: ${states.join(', ')}`;
      });
      const text = JSON.stringify(statuses, (_, value: unknown) =>
        typeof value === 'object' && value !== null && Symbol.iterator in value
          ? [...(value as Iterable<unknown>)]
          : value,
      );
      return { served, statuses: text };
    };
  });

  it('fail the newest rules of the namespace closed, until an older route is removed', () => {
    const [newer, older, other] = [
      routeOf('a', 'newer', 3),
      routeOf('a', 'older', 2),
      routeOf('b', 'other', 4),
    ];
    const { served, statuses } = translate(newer, older, other);
    expect(served).to.deep.equal([
      'a/newer: 500 at /files, prefix',
      'a/older: regex, prefix',
      'b/other: regex, prefix',
    ]);
    expect(statuses).to.contain('namespace a would exceed its limit of 1000');
    expect(translate(newer, other).served).to.deep.equal([
      'a/newer: regex, prefix',
      'b/other: regex, prefix',
    ]);
  });

  it('count the patterns of policies too', () => {
    const spec = {
      targetRefs: [k8s.routeRef('older')],
      denyHeaders: [{ name: 'User-Agent', patterns: [PATTERN] }],
    };
    const policy = objectFrom(k8s.manifest('TricksterTrafficPolicy', 'a/deny', spec, createdOn(3)));
    const { served, statuses } = translate(routeOf('a', 'older', 2), policy);
    expect(statuses).to.contain('namespace a would exceed its limit');
    expect(served[0]).to.contain('500');
  });

  it('name the size of a single pattern that is too large', () => {
    expect(translate(routeOf('a', 'large', 2, '/.*a.{999}')).statuses).to.contain(
      'compiles to 1005 instructions',
    );
  });
});
