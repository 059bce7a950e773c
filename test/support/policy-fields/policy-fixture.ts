import type { IncomingMessage, ServerResponse } from 'node:http';

import { parse } from 'yaml';

import type { PlannedStatus } from '../../../src/control-plane/planning/status-plan.js';
import { PASSWORD } from '../access/access-fixture.js';
import { versionSliceOf } from '../app/endpoint-sites.js';
import { BASIC_OBJECTS, gatewayOn } from '../basic-objects.js';
import type { ClientProtocol } from '../client-protocols.js';
import { Http3Agent } from '../engine/http3-agent.js';
import * as k8s from '../manifests.js';
import { Backend } from './backend.js';
import type { FieldRow } from './field-row.js';
import { type FixturePorts, Visitor } from './visitor.js';
import { TestGateway } from '../start-gateway.js';

/** What rows may name. */
const CONFIGURATION = {
  caches: { small: { provider: 'memory', max_object_size_bytes: 16, memory: { max_size_bytes: 1048576 } } },
  negative_caches: { short: { 404: '1m' } },
};

/** Where a visitor of a row goes. */
interface Side {
  readonly host: string;
  readonly backends: readonly Backend[];
}

/**
 * A running gateway with two routes for each row: one under its policy, one under what that is compared with. Each has a
 * host, a Service and backends of its own.
 */
export class PolicyFixture {
  readonly #gateway = new TestGateway();
  readonly #sides = new Map<FieldRow, readonly [Side, Side]>();
  #ports: FixturePorts = { http: 0, mgmt: 0 };

  /** Why policies of the table are not in force. */
  get faults(): readonly string[] {
    return this.#gateway.outcome!.statuses.flatMap(faultsOf);
  }

  /** Resolves when everything is served. To be stopped also when it fails. */
  async start(rows: readonly FieldRow[], protocol: ClientProtocol): Promise<void> {
    const { http, mgmt } = (await this.#gateway.reservePorts()).ports;
    this.#ports = { http, mgmt, ...(protocol === 'HTTP/3' && { http3: new Http3Agent(http) }) };
    const objects: object[] = [...BASIC_OBJECTS, ...gatewayOn(http, protocol)];
    for (const [index, row] of rows.entries())
      objects.push(...(await this.#add(row, `row-${String(index)}`)));
    for (const [row, sides] of this.#sides)
      if (row.isAuthenticated) objects.push(...sides.flatMap(passwordsFor));
    await this.#gateway.start({ objects, config: CONFIGURATION });
  }

  /** A visitor under the row's policy, and one under the other. */
  visitors(row: FieldRow): readonly [Visitor, Visitor] {
    const sides = this.#sides.get(row);
    if (!sides) throw new Error('the lab was started without this row');
    const [under, other] = sides.map(({ host, backends }) => new Visitor(this.#ports, host, backends));
    if (!under || !other) throw new Error('a row has two sides');
    return [under, other];
  }

  async stop(): Promise<void> {
    await this.#ports.http3?.close();
    await this.#gateway.stop();
    for (const { backends } of [...this.#sides.values()].flat())
      for (const backend of backends) backend.stop();
  }

  async #add(row: FieldRow, name: string): Promise<readonly object[]> {
    const under = await openSide(row, `${name}-with`);
    const other = await openSide(row, `${name}-without`);
    this.#sides.set(row, [under, other]);
    return [...objectsOf(under, row.policy, row), ...objectsOf(other, row.instead ?? '', row)];
  }
}

function faultsOf({ object, status }: PlannedStatus): readonly string[] {
  if (object.kind !== 'TricksterCachePolicy' || status.shape !== 'policy') return [];
  return status.ancestors
    .flatMap(({ conditions }) => conditions)
    .filter((condition) => condition.status === 'False')
    .map(({ message }) => `${object.name}: ${message}`);
}

async function openSide({ endpoints = 1, backend = fresh }: FieldRow, name: string): Promise<Side> {
  const backends: Backend[] = [];
  while (backends.length < endpoints) backends.push(await Backend.start(backend));
  return { host: `${name}.test`, backends };
}

function fresh(_request: IncomingMessage, response: ServerResponse): void {
  response.setHeader('cache-control', 'max-age=60');
  response.end('answer');
}

function passwordsFor({ host }: Side): readonly object[] {
  const name = host.replace('.test', '');
  return [
    k8s.secret(`shop/${name}`, { ann: PASSWORD, bob: PASSWORD }),
    k8s.trafficPolicy(`shop/${name}`, name, { authentication: { basic: { usersFrom: { name } } } }),
  ];
}

function objectsOf({ host, backends }: Side, policy: string, { hasVersions }: FieldRow): readonly object[] {
  const name = host.replace('.test', '');
  const endpoint = backends.map(({ port }) => `127.0.0.1:${String(port)}`).join(', ');
  const settings = parse(`{${policy}}`) as object;
  return [
    ...(hasVersions ? backends.map(({ port }) => versionSliceOf(name, String(port), port)) : []),
    hasVersions ? k8s.service(`shop/${name}`) : k8s.serviceAt(`shop/${name}`, endpoint),
    k8s.httpRoute(`shop/${name}`, 'gw', [k8s.ruleTo(name)], { hostnames: [host] }),
    k8s.cachePolicy(`shop/${name}`, name, { handler: 'proxycache', ...settings }),
  ];
}
