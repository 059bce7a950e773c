/** Every setting with the traffic that it affects. `rows` has the table, and `unprobed-fields.ts` the remaining fields. */
import { isRecord } from '../../../src/shared/util/is-record.js';
import type { Row, Rows } from './row.js';
import { AUTHENTICATION } from './rows/authentication.js';
import { BACKENDS } from './rows/backends.js';
import { GATEWAY_API } from './rows/gateway-api.js';
import { GUARDS } from './rows/guards.js';
import { MESSAGES } from './rows/messages.js';
import { object, type Place, type Site } from './site.js';
import { HTTP_KINDS, type Kind, KINDS, without } from './traffic-kinds.js';

const ROWS: Rows = { ...GUARDS, ...AUTHENTICATION, ...GATEWAY_API, ...MESSAGES, ...BACKENDS };
const CACHE = 'cache:';

export interface Setting extends Omit<Row, 'details'> {
  readonly name: string;
  /** The name of the row. It differs from `name` for a nested field. */
  readonly field: string;
  readonly places: readonly Place[];
  readonly kinds: readonly Kind[];
  readonly except: readonly Kind[];
}

export const SETTINGS: readonly Setting[] = Object.entries(ROWS).flatMap(
  ([field, { details = {}, ...row }]) => {
    const { kinds = KINDS, except = [], client, pods, prepare } = row;
    const nested = Object.entries(details).map(([path, detail]): Setting => {
      const base = 'base' in detail ? detail.base : row.value;
      return {
        kinds: without(kinds, ...except),
        except: [],
        ...(client && { client }),
        ...(pods && { pods }),
        ...(prepare && { prepare }),
        ...detail,
        name: `${field}.${path}`,
        field,
        base,
        value: withValue(
          detail.rest ?? base ?? (Array.isArray(row.value) ? [] : {}),
          path.split('.'),
          detail.value,
        ),
        places: ['gateway'],
      };
    });
    return [{ ...row, name: field, field, kinds, except, places: placesOf(field, row) }, ...nested];
  },
);

function placesOf(field: string, { places, parameters }: Row): readonly Place[] {
  const own: readonly Place[] = /^(backends\.|cache:)/.test(field)
    ? ['service', 'port']
    : ['listener', 'set'];
  return (
    places ?? [...(parameters ? (['class'] as const) : []), 'gateway', 'parent', ...own, 'route', 'rule']
  );
}

/** Sets a nested field. In a list, it is that of the first entry. */
function withValue(base: unknown, path: readonly string[], value: unknown): unknown {
  const [name, ...rest] = path;
  if (name === undefined) return value;
  if (Array.isArray(base)) return [withValue(base[0], path, value)];
  const fields = isRecord(base) ? base : {};
  return { ...fields, [name]: withValue(fields[name], rest, value) };
}

/** The kind and the `spec` of a policy that gives the setting's field a value. */
export function policyOf(
  { field, beside }: Setting,
  value: unknown,
): { readonly kind: string; readonly spec: object } {
  const kind = field.startsWith(CACHE) ? 'TricksterCachePolicy' : 'TricksterTrafficPolicy';
  return { kind, spec: withValue(beside, field.replace(CACHE, '').split('.'), value) as object };
}

/** The kinds of traffic that pass a place. No policy can target a stream route, and no cache policy a GRPCRoute. */
export function kindsAt({ kinds, field }: Setting, place: Place): readonly Kind[] {
  if (['class', 'gateway', 'selector', 'service', 'port'].includes(place)) return kinds;
  const ofGateway = without(kinds, 'ingress');
  if (place !== 'route' && place !== 'rule') return ofGateway;
  const routed = field.startsWith(CACHE) ? without(HTTP_KINDS, 'grpc') : HTTP_KINDS;
  return ofGateway.filter((kind) => routed.some((one) => one === kind));
}

/** Gives the setting's field a value at a place, or removes its policy. */
export function setPolicy(
  site: Site,
  setting: Setting,
  place: Exclude<Place, 'class'>,
  value: unknown,
): void {
  const { kind, spec } = policyOf(setting, value);
  const targets = site.targetsAt(
    place,
    kind === 'TricksterCachePolicy' ? ['HTTPRoute'] : ['HTTPRoute', 'GRPCRoute'],
  );
  site.others['policy'] = value === undefined ? [] : [object(kind, site.name, { ...targets, ...spec })];
}
