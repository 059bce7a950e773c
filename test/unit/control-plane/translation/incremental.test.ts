import { deepStrictEqual } from 'node:assert';

import { expect } from 'chai';
import * as fc from 'fast-check';

import { type ClusterSnapshot, EMPTY_CLUSTER } from '../../../../src/control-plane/apis/cluster-snapshot.js';
import { KINDS, type Kind } from '../../../../src/control-plane/apis/kinds.js';
import { isOfKind, type AnyObject } from '../../../../src/control-plane/apis/objects.js';
import type { StatusAddress } from '../../../../src/control-plane/graph/addresses/address-outcome.js';
import { configurationDelta } from '../../../../src/engine/runtime/data-plane/configuration-delta.js';
import { ConfigurationTables } from '../../../../src/engine/runtime/data-plane/configuration-tables.js';
import { EMPTY_CONFIGURATION } from '../../../../src/shared/ir/proxy-configuration.js';
import { createTranslator, translate } from '../../../../src/control-plane/translation/translate.js';
import type { Translation } from '../../../../src/control-plane/translation/translation.js';
import { sortedBy } from '../../../../src/shared/util/collections/collections.js';
import { updateMap } from '../../../../src/shared/util/collections/versioned-map.js';
import { clusterFrom } from '../../../support/translation/cluster.js';
import { fakeLibraries } from '../../../support/translation/fake-libraries.js';
import { arbitraryChange, healthyCluster, type Change } from '../../../support/translation/random-cluster.js';
import { testInput, testSettings } from '../../../support/translation/settings.js';

const settings = testSettings();
const libraries = fakeLibraries();
const changes = fc.array(arbitraryChange(), { minLength: 10, maxLength: 30 });
/** A pass takes up what happened since the one before: mostly one thing, sometimes several. */
const passes = fc.array(fc.array(arbitraryChange(), { minLength: 1, maxLength: 4 }), {
  minLength: 10,
  maxLength: 30,
});

/** One object for all passes, so that only the cluster differs. */
const input = testInput(EMPTY_CLUSTER);

/** The short form; `make stress` runs thousands. */
const numRuns = Number(process.env['STRESS_CLUSTERS'] ?? '8');

const SECTIONS = ['listeners', 'virtualHosts', 'routes', 'upstreams', 'policies', 'accessControls'] as const;

function contentOf(table: ReadonlyMap<string, { readonly key: string }>): readonly unknown[] {
  return sortedBy(table.values(), ({ key }) => key);
}

describe('incremental translation', function () {
  this.timeout(60_000 + numRuns * 1_000);

  it('equals a cold rebuild after every change, and so does what workers have of it', async () => {
    await fc.assert(
      fc.property(passes, (sequence) => {
        const translator = createTranslator(settings, libraries);
        const objects = new Map(healthyCluster());
        let held = new Map<string, readonly StatusAddress[]>();
        let cluster = clusterFrom([...objects.values()]);
        let served = EMPTY_CONFIGURATION;
        let tables: ConfigurationTables | undefined;
        for (const pass of sequence) {
          for (const change of pass) {
            apply(change, objects);
            cluster = updateCluster(cluster, change);
          }
          const incremental = translator({ ...input, cluster });
          const cold = translate(settings, libraries, testInput(clusterFrom(withStatus(objects, held))));
          deepStrictEqual(incremental, cold);
          tables = new ConfigurationTables(tables, configurationDelta(served, incremental.configuration));
          served = incremental.configuration;
          for (const section of SECTIONS)
            deepStrictEqual(contentOf(tables[section]), cold.configuration[section]);
          held = addressesOf(incremental);
        }
      }),
      { numRuns },
    );
  });

  it('gives the same for any order of objects (invariant 4)', async () => {
    await fc.assert(
      fc.property(changes, fc.iterator(fc.nat(), { minLength: Infinity }), (sequence, random) => {
        const objects = new Map(healthyCluster());
        for (const change of sequence) apply(change, objects);
        const list = [...objects.values()];
        const shuffled = list
          .map((object) => ({ object, rank: Number(random.next().value) }))
          .sort((a, b) => a.rank - b.rank)
          .map(({ object }) => object);
        const expected = translate(settings, libraries, testInput(clusterFrom(list)));
        expect(translate(settings, libraries, testInput(clusterFrom(shuffled)))).to.deep.equal(expected);
      }),
      { numRuns },
    );
  });

  it('serves a route that uses default Gateways as if its parentRefs named them', async () => {
    await fc.assert(
      fc.property(changes, (sequence) => {
        const objects = new Map(healthyCluster());
        for (const change of sequence) apply(change, objects);
        const list = [...objects.values()];
        const defaults = list
          .filter((one) => isOfKind('Gateway', one) && one.spec.defaultScope === 'All')
          .map(({ kind, metadata }) => ({ group: 'gateway.networking.k8s.io', kind, ...metadata }));
        const explicit = list.map((one) => {
          if (!isOfKind('HTTPRoute', one) || one.spec.useDefaultGateways !== 'All') return one;
          const parentRefs = [...(one.spec.parentRefs ?? []), ...defaults];
          return { ...one, spec: { ...one.spec, useDefaultGateways: 'None' as const, parentRefs } };
        });
        const serve = (all: readonly AnyObject[]) =>
          translate(settings, libraries, testInput(clusterFrom(all))).configuration;
        expect(serve(list)).to.deep.equal(serve(explicit));
      }),
      { numRuns },
    );
  });

  it('gives the very same objects when nothing changed', async () => {
    await fc.assert(
      fc.property(changes, (sequence) => {
        const translator = createTranslator(settings, libraries);
        const objects = new Map(healthyCluster());
        for (const change of sequence) apply(change, objects);
        const first = translator(testInput(clusterFrom([...objects.values()])));
        const second = translator(testInput(clusterFrom([...objects.values()].reverse())));
        expectSameObjects(first, second);
      }),
      { numRuns },
    );
  });
});

/** As from the sources: a map has its changes only, and those of the other kinds stay the same. */
function updateCluster(cluster: ClusterSnapshot, change: Change): ClusterSnapshot {
  const kind = kindOf(change);
  const [[key, object] = [change.key.slice(kind.length + 1).replace(/^\//, ''), undefined]] = change.object
    ? [...clusterFrom([change.object])[kind]]
    : [];
  return { ...cluster, [kind]: updateMap<unknown>(cluster[kind], [[key, object]]) };
}

function kindOf({ key }: Change): Kind {
  const kind = KINDS.find((one) => key.startsWith(`${one.kind}/`))?.kind;
  if (!kind) throw new Error(key);
  return kind;
}

function apply({ key, object }: Change, objects: Map<string, AnyObject>): void {
  if (object) objects.set(key, object);
  else objects.delete(key);
}

function addressesOf({ statuses }: Translation): Map<string, readonly StatusAddress[]> {
  return new Map(
    statuses.flatMap(({ object, status }) =>
      status.shape === 'gateway' ? [[`${object.namespace}/${object.name}`, status.addresses] as const] : [],
    ),
  );
}

/** A translator without a memory reads what was assigned from the statuses. */
function withStatus(
  objects: ReadonlyMap<string, AnyObject>,
  held: ReadonlyMap<string, readonly StatusAddress[]>,
): readonly AnyObject[] {
  return [...objects.values()].map((object) => {
    if (!isOfKind('Gateway', object)) return object;
    const addresses = held.get(`${object.metadata.namespace}/${object.metadata.name}`) ?? [];
    return { ...object, status: { addresses } };
  });
}

function expectSameObjects(first: Translation, second: Translation): void {
  const sections = Object.keys(first.configuration) as (keyof Translation['configuration'])[];
  for (const section of sections) {
    const before: readonly unknown[] = [...first.configuration[section]];
    const after: readonly unknown[] = [...second.configuration[section]];
    expect(after.length, section).to.equal(before.length);
    after.forEach((element, index) => {
      expect(element === before[index], `${section}[${index}]`).to.equal(true);
    });
  }
  [...second.statuses].forEach((status, index) => {
    expect(status === first.statuses.at(index), `statuses[${index}]`).to.equal(true);
  });
}
