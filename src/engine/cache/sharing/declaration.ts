/** Whether the backend has consented to sharing a response. Only the gate applies these rules. */
import { FieldList } from '../../pipeline/exchange/message/fields.js';
import { cacheControlOf } from '../semantics/cache-control.js';
import type { Directives } from '../semantics/directives.js';
import { type ArrivedResponse, givenLifetime } from '../semantics/lifetime.js';
import type { Description } from '../stored-response.js';
import { isNeverFresh } from './usability.js';
import type { ResponseTerms } from './verdicts.js';

export type Lifetime = Pick<ResponseTerms, 'lifetimeMs' | 'alwaysValidate'>;

/** What the backend has said about a response, whatever the policy makes of it. */
interface Declaration {
  readonly directives: Directives;
  readonly lifetimeMs: number | undefined;
}

export function declarationOf(response: ArrivedResponse): Declaration {
  const control = cacheControlOf(response.fields);
  return { directives: control.directives, lifetimeMs: givenLifetime(response, control) };
}

export function isPublic(declared: Declaration, terms: Lifetime): boolean {
  return declared.directives.has('public') && !isZeroExtended(declared, terms);
}

/**
 * Express sends every file with `public, max-age=0`, and PHP downloads have `Expires: 0`. That is no consent to serve them
 * for a lifetime from the policy.
 */
export function isZeroExtended(declared: Declaration, terms: Lifetime): boolean {
  return !isNeverFresh(terms) && declared.lifetimeMs === 0;
}

const storedDeclarations = new WeakMap<Description, Declaration>();

export function storedDeclarationOf(response: Description): Declaration {
  let declared = storedDeclarations.get(response);
  if (!declared) {
    const { status, fields, arrivedAtMs } = response;
    declared = declarationOf({ status, fields: new FieldList([...fields]), receivedAtMs: arrivedAtMs });
    storedDeclarations.set(response, declared);
  }
  return declared;
}

export function directivesOf(response: Description): Directives {
  return storedDeclarationOf(response).directives;
}
