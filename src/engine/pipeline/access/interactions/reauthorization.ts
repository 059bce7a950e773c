/**
 * If a policy changes a request that ExternalAuth has allowed, the service checks the changed request too, with the
 * client's credentials. The service must allow both requests, and the backend gets the identity of the last call.
 */
import { isCredentialName } from '../../../../shared/ir/credential-names.js';
import { replacing, selectHeaders } from '../../exchange/authentication/auth-service.js';
import {
  ANONYMOUS,
  UNCHANGED,
  CLIENT_LEFT,
  misconfigured,
  type Denial,
  type Verdict,
} from '../../exchange/authentication/authenticator.js';
import {
  changedHeaders,
  copyHeaders,
  copyParameters,
  hasSameValues,
} from '../../exchange/steps/request-edits.js';
import { CONTINUE, type StepOutcome } from '../../exchange/steps/step-outcome.js';
import type { AuthExchange, RequestStep } from '../../exchange/exchange.js';
import { FieldList } from '../../exchange/message/fields.js';
import { PlainRequestHead, type RequestHead } from '../../exchange/message/heads.js';
import { CREDENTIAL_HEADERS } from '../../exchange/message/identity-fields.js';
import {
  type ExternalAuthorization,
  type Grant,
  grantsOf,
} from '../../filters/external-auth/external-auth.js';
import { checkpoint } from './edits.js';

const SECOND_CALL = 'a second call of ExternalAuth, after the edits of a policy,';
const SET_PHASE =
  "Choose which request the service checks. The route's condition ImplicitStepOrder has the line to add.";

/**
 * Returns a step that calls the service again if the filters or rewrites of policies have changed the request.
 *
 * @param rewrites the rewrites that run after a TricksterFilter, as steps that only edit the request.
 * @param isListed whether the rule also lists a policy's filter before ExternalAuth.
 */
export function reauthorization(
  service: ExternalAuthorization,
  rewrites: readonly RequestStep[],
  isListed: boolean,
): RequestStep {
  const named = service.filter.allowedRequestHeaders
    .map((name) => name.toLowerCase())
    .filter((name) => !CREDENTIAL_HEADERS.includes(name));
  return {
    run: (exchange) => {
      const own = grantsOf(exchange).filter(({ authorization }) => authorization === service);
      return recheck(exchange, own, (grant) => {
        const undo = checkpoint(exchange);
        for (const step of rewrites) step.run(exchange);
        const edited = PlainRequestHead.of(exchange.request);
        undo();
        // A policy's rewrites normally run before ExternalAuth. So if they set one of its `allowedHeaders`, the
        // service gets the new value, even if the header's name is that of a credential.
        const { fields } = isListed ? grant.request : exchange.request;
        const intended = named.filter(
          (name) => edited.fields.has(name) && !hasSameValues(fields, edited.fields, name),
        );
        return requestFor(exchange, grant, edited, intended);
      });
    },
  };
}

/**
 * Wraps a step that changes headers for one backend, after all filters, so that ExternalAuth checks the changes.
 *
 * @param owner the namespace of that backend. The headers may be secrets, so the service of a route in another
 * namespace is not called.
 */
export function reauthorizing(step: RequestStep, owner?: string): RequestStep {
  return {
    run: (exchange) => {
      if (!exchange.caller || (owner !== undefined && owner !== exchange.rule?.namespace))
        return step.run(exchange);
      const grants = grantsOf(exchange);
      if (grants.length === 0) return step.run(exchange);
      const { fields } = exchange.request;
      const before = fields.toList();
      const outcome = step.run(exchange);
      if (outcome !== CONTINUE || exchange.closed) return outcome;
      return recheck(exchange, grants, (grant) => {
        const edited = PlainRequestHead.of(grant.request);
        copyHeaders(fields, edited.fields, changedHeaders(before, fields));
        return requestFor(exchange, grant, edited, []);
      });
    },
  };
}

/**
 * Builds the request for a repeated call. It has the credentials of the first call, except in the `intended`
 * headers, which keep their edited values. The identity headers that this service or a later one has returned are
 * reverted.
 */
function requestFor(
  exchange: AuthExchange,
  grant: Grant,
  edited: RequestHead,
  intended: readonly string[],
): RequestHead {
  const all = grantsOf(exchange);
  const results = all.slice(all.indexOf(grant)).flatMap((one) => {
    const result = resultOf(one);
    return headersOf(one).filter(
      (name) => !edited.fields.has(name) || hasSameValues(result, edited.fields, name),
    );
  });
  const credentials = changedHeaders(grant.request.fields, edited.fields).filter(
    (name) => isCredentialName(name) && !intended.includes(name),
  );
  copyHeaders(grant.request.fields, edited.fields, [...credentials, ...results]);
  copyParameters(grant.request, edited, isCredentialName);
  return edited;
}

function recheck(
  exchange: AuthExchange,
  grants: readonly Grant[],
  edit: (grant: Grant) => RequestHead,
): StepOutcome {
  const verdict = verdictOn(exchange, grants, edit);
  return (verdict && grants[0]?.authorization.enforce(exchange, verdict)) ?? CONTINUE;
}

/**
 * Calls each service whose request has changed, and returns undefined if there is none. Each service sees the new
 * identity from the previous ones.
 */
function verdictOn(
  exchange: AuthExchange,
  [grant, ...later]: readonly Grant[],
  edit: (grant: Grant) => RequestHead,
): Promise<Verdict> | undefined {
  if (!grant) return undefined;
  const request = edit(grant);
  if (grant.authorization.isSame(exchange, grant.request, request)) return verdictOn(exchange, later, edit);
  return Promise.resolve(grant.authorization.check(exchange, request)).then((verdict) => {
    if (exchange.closed) return CLIENT_LEFT;
    if (!verdict.allowed) {
      // Warn only about a denial. A 5xx of the service is not caused by the edits.
      if (verdict.status < 500)
        exchange.warnAboutRule(`${SECOND_CALL} denied a request with ${verdict.status}`, SET_PHASE);
      return verdict;
    }
    return (
      renew(exchange, grant, { request, admission: verdict }) ?? verdictOn(exchange, later, edit) ?? UNCHANGED
    );
  });
}

type Call = Pick<Grant, 'request' | 'admission'>;

/** Replaces the identity of the earlier call. A header that another step has changed since stays as it is. */
function renew(exchange: AuthExchange, grant: Grant, call: Call): Denial | undefined {
  const { request, history, caller = ANONYMOUS } = exchange;
  const former = resultOf(grant);
  const result = new FieldList([...selectHeaders(resultOf(call), headersOf(call))]);
  const changed = [...new Set([grant, call].flatMap(headersOf))].filter(
    (name) => !hasSameValues(former, result, name),
  );
  const misread = changed.find((name) => history?.reads?.differs(result, name));
  if (misread !== undefined)
    return misconfigured(
      'step-order-conflict',
      `a TricksterFilter has read ${misread}, but ExternalAuth returns another value after the edits of a policy`,
      "Make those edits in the rule's filters: before ExternalAuth, or after it if they are for the backend alone.",
    );
  if (changed.length > 0) exchange.warnAboutRule(`${SECOND_CALL} changed ${changed.join(', ')}`, SET_PHASE);
  const names = changed.filter((name) => hasSameValues(former, request.fields, name));
  const identity = new FieldList([...caller.identity]);
  for (const fields of [request.fields, identity]) replacing(names, result)(fields);
  exchange.caller = { ...caller, identity: identity.toFlat() };
  Object.assign(grant, call);
  return undefined;
}

function headersOf({ admission }: Call): readonly string[] {
  return admission.editedHeaders ?? [];
}

/** The headers of the checked request, after the service's changes. */
function resultOf({ request, admission }: Call): FieldList {
  const fields = request.fields.toList();
  admission.editRequest?.(fields);
  return fields;
}
