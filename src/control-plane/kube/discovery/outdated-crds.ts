import type { TSchema } from '@sinclair/typebox';
import { defer, distinctUntilChanged, type Observable, repeat, startWith } from 'rxjs';

import { TRICKSTER_GROUP } from '../../apis/groups.js';
import { DEFINITIONS, KINDS } from '../../apis/kinds.js';
import { propertyOf, type SchemaNode } from '../../apis/validation/schema-node.js';
import { valueAt } from '../client/json.js';
import type { KubeClient } from '../client/kube-client.js';
import { crdPath } from '../client/resource-path.js';
import { schemaOf } from '../watch/crd-defaults.js';

const INTERVAL_MS = 60_000;
const MAX_NAMED = 3;

/** State: a sentence for each of our CRDs that lacks fields of this version. A CRD that cannot be read has none. */
export function outdatedCrds(client: Pick<KubeClient, 'get'>): Observable<readonly string[]> {
  return defer(() => findOutdated(client)).pipe(
    repeat({ delay: INTERVAL_MS }),
    startWith([]),
    distinctUntilChanged((a, b) => a.join() === b.join()),
  );
}

async function findOutdated(client: Pick<KubeClient, 'get'>): Promise<readonly string[]> {
  const problems: string[] = [];
  for (const { kind, group, plural, versions } of KINDS.filter((one) => one.group === TRICKSTER_GROUP)) {
    const crd = await client.get(crdPath({ group, plural })).catch(() => undefined);
    const installed = valueAt(schemaOf(crd, versions[0] ?? ''), 'properties', 'spec');
    const schema: TSchema = DEFINITIONS[kind].schema;
    const known = propertyOf(schema, 'spec');
    const missing = known && installed !== undefined ? missingFields(known, installed, 'spec') : [];
    if (missing.length === 0) continue;
    const more = missing.length > MAX_NAMED ? ` and ${missing.length - MAX_NAMED} more fields` : '';
    problems.push(
      `The CRD ${plural}.${group} is older than the gateway, so the API server drops ${missing.slice(0, MAX_NAMED).join(', ')}${more}. Apply the CRDs of this release, and then your ${kind} manifests.`,
    );
  }
  return problems;
}

function missingFields(known: SchemaNode, installed: unknown, path: string): readonly string[] {
  if (installed === undefined) return known.former === true ? [] : [path];
  if (known.items) return missingFields(known.items, valueAt(installed, 'items'), `${path}[]`);
  return Object.entries(known.properties ?? {}).flatMap(([name, child]) =>
    missingFields(child, valueAt(installed, 'properties', name), `${path}.${name}`),
  );
}
