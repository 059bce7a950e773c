import { concatMap, defer, of, type OperatorFunction } from 'rxjs';

import type { Logger } from '../../../shared/telemetry/logger.js';
import type { KubernetesObject } from '../../apis/meta.js';
import { changedKeys } from '../../../shared/util/collections/differences.js';
import { updateMap } from '../../../shared/util/collections/versioned-map.js';
import { messageOf } from '../../../shared/util/errors.js';
import { isRecord } from '../../../shared/util/is-record.js';
import { listAt, textAt, valueAt } from '../client/json.js';
import { isStatus } from '../client/kube-api-error.js';
import type { KubeClient } from '../client/kube-client.js';
import { crdPath, type ServedKind } from '../client/resource-path.js';
import { sameValue } from './same-value.js';

/** What the API server sent for a field that this version does not know. */
interface UnknownValue {
  readonly value: unknown;
  /** `metadata.managedFields` shows that no client wrote it. */
  readonly isUnmanaged: boolean;
}

interface WithUnknownValues extends KubernetesObject {
  /** In the order of `unsupportedFields`. */
  readonly unknownValues?: readonly UnknownValue[];
}

export interface CrdDefaultsOptions {
  readonly served: ServedKind;
  readonly client: Pick<KubeClient, 'get'>;
  readonly logger: Logger;
}

const ATTEMPTS = 3;

/** Keeps the values of unknown fields, for {@link withoutCrdDefaults} to compare. */
export function withUnknownValues<T extends KubernetesObject>(object: T, raw: unknown): T {
  if (!object.unsupportedFields) return object;
  const managers = listAt(valueAt(raw, 'metadata'), 'managedFields').map((entry) =>
    valueAt(entry, 'fieldsV1'),
  );
  const unknownValues = object.unsupportedFields.map((field): UnknownValue => {
    const steps = stepsOf(field);
    const isManaged = managers.some((fields) => manages(fields, raw, steps));
    return { value: steps.reduce(step, raw), isUnmanaged: managers.length > 0 && !isManaged };
  });
  return { ...object, unknownValues };
}

/**
 * After a CRD upgrade, the API server adds the new defaults to every object that it returns. Those are not what an author
 * requested, so they are taken off `unsupportedFields`. The CRD says what is a default. If the CRD cannot be read, a field
 * counts as one when no field manager owns it.
 */
export function withoutCrdDefaults<T extends WithUnknownValues>(
  options: CrdDefaultsOptions,
): OperatorFunction<ReadonlyMap<string, T>, ReadonlyMap<string, T>> {
  return (snapshots$) =>
    defer(() => {
      let seen: ReadonlyMap<string, T> = new Map();
      let result = seen;
      return snapshots$.pipe(
        concatMap((snapshot) => {
          const changed = [...changedKeys(seen, snapshot)].map((key) => [key, snapshot.get(key)] as const);
          const isUntouched = result === seen;
          seen = snapshot;
          const update = (schema: unknown): ReadonlyMap<string, T> =>
            (result = updateMap(
              result,
              changed.map(([key, object]) => [key, object && withoutDefaults(object, schema)] as const),
            ));
          if (changed.some(([, object]) => object?.unknownValues)) return readSchema(options).then(update);
          return of(isUntouched ? (result = snapshot) : update(undefined));
        }),
      );
    });
}

export function withoutDefaults<T extends WithUnknownValues>(object: T, schema?: unknown): T {
  const { unsupportedFields = [], unknownValues } = object;
  if (!unknownValues) return object;
  const authored = unsupportedFields.filter((field, index) => {
    const { value, isUnmanaged = false } = unknownValues[index] ?? {};
    return schema === undefined
      ? !isUnmanaged
      : !sameValue(value, defaultOf(stepsOf(field).reduce(schemaStep, schema)));
  });
  return { ...object, unsupportedFields: authored };
}

/** Read for each change that needs it, because nothing announces a new CRD. */
async function readSchema({ served, client, logger }: CrdDefaultsOptions): Promise<unknown> {
  const name = `${served.plural}.${served.group}`;
  for (let attempt = 1; ; attempt++) {
    try {
      return schemaOf(await client.get(crdPath(served)), served.version);
    } catch (error) {
      if (attempt < ATTEMPTS && !isStatus(error, 403) && !isStatus(error, 404)) continue;
      logger.warn(
        { crd: name, problem: messageOf(error) },
        'cannot read the CRD to tell its defaults from fields that authors set',
      );
      return undefined;
    }
  }
}

export function schemaOf(crd: unknown, version: string): unknown {
  const found = listAt(crd, 'spec', 'versions').find((one) => textAt(one, 'name') === version);
  return valueAt(found, 'schema', 'openAPIV3Schema');
}

/** The default of a field, with the defaults of its own fields filled in. */
function defaultOf(schema: unknown, value = valueAt(schema, 'default')): unknown {
  if (Array.isArray(value)) return value.map((item: unknown) => defaultOf(valueAt(schema, 'items'), item));
  const properties = valueAt(schema, 'properties');
  if (!isRecord(value) || !isRecord(properties)) return value;
  const filled = Object.entries(properties).map(
    ([name, child]) => [name, defaultOf(child, value[name])] as const,
  );
  return Object.fromEntries(filled.filter(([, field]) => field !== undefined));
}

type Step = string | number;

/** `spec.listeners[0].x` → spec, listeners, 0, x. */
function stepsOf(field: string): readonly Step[] {
  return field.split(/[.[]/).map((part) => (part.endsWith(']') ? Number(part.slice(0, -1)) : part));
}

function step(value: unknown, to: Step): unknown {
  if (typeof to === 'string') return valueAt(value, to);
  return Array.isArray(value) ? value[to] : undefined;
}

function schemaStep(schema: unknown, to: Step): unknown {
  return typeof to === 'string' ? valueAt(schema, 'properties', to) : valueAt(schema, 'items');
}

/** Whether a set of managed fields holds the path, or an atomic value around it. */
function manages(fields: unknown, value: unknown, [next, ...rest]: readonly Step[]): boolean {
  if (!isRecord(fields)) return false;
  if (next === undefined || Object.keys(fields).length === 0) return true;
  const inner = step(value, next);
  // Listeners are the only list with keys in which an unknown field matters.
  const key = typeof next === 'string' ? `f:${next}` : `k:${JSON.stringify({ name: textAt(inner, 'name') })}`;
  return manages(fields[key], inner, rest);
}
