import type { JWTPayload } from 'jose';
import { isRecord } from '../../../shared/util/is-record.js';
import { fieldValueOf } from '../../../engine/pipeline/exchange/message/identity-fields.js';

/** A claim, or a member of one: `email`, `realm_access.roles`. */
export type ClaimName = string;

/** A claim that a token must have. */
export interface RequiredClaim {
  readonly claim: ClaimName;
  /** The claim must equal one of these values, or contain one if it is a list. If empty, any value is accepted. */
  readonly values: readonly string[];
}

/** What a policy does with the claims of a token. */
export interface ClaimRules {
  readonly requiredClaims: readonly RequiredClaim[];
  readonly claimHeaders: readonly { readonly claim: ClaimName; readonly header: string }[];
  readonly userClaim: ClaimName;
}

declare global {
  interface JSON {
    rawJSON(text: string): object;
  }
}

/** Finds every number of a JSON text that a double may not print as it is written, and some strings. */
const INEXACT_NUMBER = /[:,[]\s*(?:-|\d{16}|\d{1,15}[.e])/i;

/**
 * The claims of a verified token, with each number as it is written. As a double, an ID above 2^53 equals its neighbours.
 * `parsed` is returned if it already has them so.
 */
export function exactClaimsOf(token: string, parsed?: JWTPayload): JWTPayload {
  const [, payload = ''] = token.split('.');
  const json = Buffer.from(payload, 'base64url').toString();
  return parsed && !INEXACT_NUMBER.test(json) ? parsed : parseClaims(json);
}

/** Parses a JSON object of claims, and keeps each number as it is written. */
export function parseClaims(json: string): JWTPayload {
  const keepSource = (_name: string, value: unknown, context?: { readonly source?: string }): unknown =>
    typeof value === 'number' && context?.source !== undefined ? JSON.rawJSON(context.source) : value;
  const claims: unknown = JSON.parse(json, keepSource);
  return isRecord(claims) ? claims : {};
}

/**
 * The name of a claim or member may itself contain dots, as in `https://a.test/roles` and `kubernetes.io.namespace`. A claim
 * with the whole name wins, and then the path with the shortest names.
 */
export function claimOf(claims: JWTPayload, name: ClaimName): unknown {
  return Object.hasOwn(claims, name) ? claims[name] : memberAt(claims, name);
}

function memberAt(value: unknown, path: string): unknown {
  if (typeof value !== 'object' || value === null) return undefined;
  const own = (name: string): unknown => (Object.hasOwn(value, name) ? Reflect.get(value, name) : undefined);
  for (let dot = path.indexOf('.'); dot >= 0; dot = path.indexOf('.', dot + 1)) {
    const found = memberAt(own(path.slice(0, dot)), path.slice(dot + 1));
    if (found !== undefined) return found;
  }
  return own(path);
}

/** Says which required claim is not met, without revealing the accepted values. Undefined if all are met. */
export function unmetRequirement(claims: JWTPayload, required: readonly RequiredClaim[]): string | undefined {
  for (const { claim, values } of required) {
    const found = claimOf(claims, claim);
    if (found === undefined || found === null) return `the claim ${claim} is missing`;
    if (values.length > 0 && !textsOf(found).some((text) => values.includes(text)))
      return `the claim ${claim} has none of the required values`;
  }
  const isUnverified =
    required.some(({ claim }) => claim === 'email') && hasUnverifiedEmail(claims, required);
  return isUnverified ? 'the claim email is not verified (email_verified is false)' : undefined;
}

/** The claims that may identify the user to backends, logs and other controls. */
export function withoutUnverifiedEmail(claims: JWTPayload, required: readonly RequiredClaim[]): JWTPayload {
  return hasUnverifiedEmail(claims, required) ? { ...claims, email: undefined } : claims;
}

/** At many providers, users can enter any address. Cognito sends the status as a string. */
function hasUnverifiedEmail(claims: JWTPayload, required: readonly RequiredClaim[]): boolean {
  return !decidesEmailStatus(required) && claimText(claims, 'email_verified') === 'false';
}

/** A policy that lists values for `email_verified` makes that decision itself. */
export function decidesEmailStatus(required: readonly RequiredClaim[]): boolean {
  return required.some(({ claim, values }) => claim === 'email_verified' && values.length > 0);
}

/** Scopes of OAuth 2.0 (RFC 8693 section 4.2), also as the list that some issuers write. */
export function missingScopes(claims: JWTPayload, wanted: readonly string[]): readonly string[] {
  if (wanted.length === 0) return wanted;
  const given = [claims['scope'], claims['scp']].flatMap(textsOf).flatMap((text) => text.split(' '));
  return wanted.filter((scope) => !given.includes(scope));
}

/** Formats a claim as a header value. Lists are joined with commas, and other non-string values become JSON. */
export function claimText(claims: JWTPayload, name: ClaimName): string | undefined {
  const value = claimOf(claims, name);
  return value === undefined || value === null ? undefined : textsOf(value).join(',');
}

/** name, value, …: the claim headers that have a value. */
export function identityOf(claims: JWTPayload, headers: ClaimRules['claimHeaders']): readonly string[] {
  return headers.flatMap(({ claim, header }) => {
    const value = fieldValueOf(claimText(claims, claim) ?? '');
    return value === undefined || value === '' ? [] : [header.toLowerCase(), value];
  });
}

function textsOf(value: unknown): readonly string[] {
  if (value === undefined || value === null) return [];
  if (Array.isArray(value)) return value.flatMap(textsOf);
  return [typeof value === 'string' ? value : JSON.stringify(value)];
}
