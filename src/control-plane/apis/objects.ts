import type { DEFINITIONS, Kind } from './kinds.js';
import type { Described } from './schema.js';

/** What an object of each kind is. */
export type ObjectsByKind = { readonly [K in Kind]: Described<(typeof DEFINITIONS)[K]['schema']> };

/** An object of any of the kinds, discriminated by `kind`. */
export type AnyObject = ObjectsByKind[Kind];

/** Narrows the type of an object by its kind. */
export function isOfKind<K extends Kind>(kind: K, object: AnyObject): object is ObjectsByKind[K] {
  return object.kind === kind;
}
