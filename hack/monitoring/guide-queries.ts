/** Runs the queries that the guides give for KEDA, Argo Rollouts and Flagger, while a canary without endpoints gets traffic. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

import { parseAllDocuments } from 'yaml';

import { listAt, textAt } from '../../src/control-plane/kube/client/json.js';
import * as k8s from '../../test/support/manifests.js';
import { sendRequest } from '../../test/support/send-request.js';
import { until } from '../../test/support/until.js';
import { httpRoute, rule } from '../demo/shop-objects.js';
import type { Checklist } from '../testing/checklist.js';

const STABLE_DELAY_MS = 120;

/** Returns the function that ends the traffic. */
export async function startCanary(gatewayPort: number, put: (object: unknown) => void): Promise<() => void> {
  const stable = createServer((_request, response) => setTimeout(() => response.end(), STABLE_DELAY_MS));
  await once(stable.listen(0, '127.0.0.1'), 'listening');
  put(k8s.serviceAt('default/shop', (stable.address() as AddressInfo).port));
  put(k8s.service('default/shop-canary'));
  put(httpRoute('canary', 'canary.localhost', [rule('all', '/', ['shop', 4], ['shop-canary', 1])]));
  const timer = setInterval(() => {
    sendRequest(gatewayPort, { host: 'canary.localhost', path: '/' }).catch(() => undefined);
  }, 50);
  return () => {
    clearInterval(timer);
    stable.close().closeAllConnections();
  };
}

function objectsOf(guide: string, kind: string): readonly unknown[] {
  const blocks = readFileSync(`docs/guides/${guide}.md`, 'utf8').matchAll(/```yaml\n([^`]*)```/g);
  return [...blocks]
    .flatMap(([, text = '']) => parseAllDocuments(text).map((document) => document.toJS() as unknown))
    .filter((object) => textAt(object, 'kind') === kind);
}

/** Fills in Flagger's variables. The test's objects are in the namespace of its Gateway, whose sample has a route `shop`. */
function filledIn(query = ''): string {
  return query
    .replaceAll('{{ namespace }}', 'shop')
    .replaceAll('{{ service }}', 'shop')
    .replaceAll('{{ interval }}', '1m')
    .replaceAll('route_namespace="shop"', 'route_namespace="default"')
    .replaceAll('route_name="shop"', 'route_name="canary"')
    .replaceAll('Service/shop/', 'Service/default/');
}

export async function checkGuideQueries(
  list: Checklist,
  query: (expression: string) => Promise<readonly unknown[]>,
  deadline: number,
): Promise<void> {
  const expectValue = (
    name: string,
    expression: string,
    isRight: (value: number) => boolean,
  ): Promise<void> =>
    list.check(name, async () => {
      await until(
        async () => {
          const result = await query(expression);
          return result.length === 1 && isRight(Number(listAt(result[0], 'value')[1]));
        },
        500,
        deadline - performance.now(),
      );
    });
  const [scaled] = objectsOf('monitoring', 'ScaledObject');
  const requests = filledIn(textAt(listAt(scaled, 'spec', 'triggers')[0], 'metadata', 'query'));
  await expectValue('KEDA sees the requests of a route', requests, (value) => value > 0);

  const [analysis] = objectsOf('progressive-delivery', 'AnalysisTemplate');
  const tools = {
    'Argo Rollouts': listAt(analysis, 'spec', 'metrics').map((one) =>
      textAt(one, 'provider', 'prometheus', 'query'),
    ),
    Flagger: objectsOf('progressive-delivery', 'MetricTemplate').map((one) => textAt(one, 'spec', 'query')),
  };
  for (const [tool, queries] of Object.entries(tools)) {
    const [errors = '', latency = ''] = queries.map(filledIn);
    const ofStable = (expression: string): string => expression.replaceAll('shop-canary', 'shop');
    await expectValue(`${tool} sees every request to the canary fail`, errors, (value) => value === 1);
    await expectValue(`${tool} sees no error of a healthy Service`, ofStable(errors), (value) => value === 0);
    await expectValue(
      `${tool} sees a slow Service`,
      ofStable(latency),
      (value) => value > STABLE_DELAY_MS / 1000,
    );
    await list.check(`${tool} gets no value for a canary without requests`, async () => {
      for (const expression of [errors, latency])
        assert.deepEqual(await query(expression.replaceAll('shop-canary', 'idle-canary')), []);
    });
  }
}
