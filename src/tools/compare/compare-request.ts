/**
 * Decides whether two addresses differ for a request. A field differs if the old address always gave one value and the
 * new address never did. Clocks, tokens and canaries vary at the old address too, so they cause no report. Neither do
 * failures, unless only the new address has them.
 */
import { JSON_FIELD, type Observation } from './observation.js';
import type { ProbeRequest } from './requests.js';

/** In the order of the report. */
export const LEVELS = ['opened', 'fails', 'differs'] as const;

export interface Difference {
  readonly level: (typeof LEVELS)[number];
  readonly fields: readonly string[];
  readonly before: Observation;
  readonly after: Observation;
}

export interface Comparison {
  readonly request: ProbeRequest;
  readonly difference: Difference | undefined;
  /** Both addresses served a page. Two refusals prove nothing about what is behind them. */
  readonly isServed: boolean;
  /** The response depends on the route, unlike a 404, a server error or the redirect to HTTPS. */
  readonly isInformative: boolean;
  /** Why the request is neither the same nor different. */
  readonly doubt: 'rate-limit' | 'failures' | undefined;
  /** The first response of the old address. */
  readonly old: Observation | undefined;
  /** Every response had a different body, so the bodies could not be compared as a whole. */
  readonly hasVaryingBody: boolean;
}

type Side = 'old' | 'new';
type Samples = readonly Observation[];
/** Resolves with undefined once the repetitions have used up a rate limit. */
type Sampler = (side: Side) => Promise<Observation | undefined>;

/**
 * The old address is first and last, in case the backend changes meanwhile. The turns do not strictly alternate, because
 * a round-robin over two pods would then give each address its own pod.
 */
const TURNS = ['old', 'new', 'new', 'old', 'old', 'new', 'old', 'new', 'old', 'new', 'old'] as const;

/**
 * Failures that come and go are reported if the new address has 8 in 32 requests, and the old one none in the 24 before and
 * the 24 after those. A backend that fails at the same rate behind both does that for fewer than one URL in 10,000.
 */
const INTERMITTENT = { failures: 8, news: 32, olds: 24 } as const;

/** The old address gets this many requests if the new one allows only some, because a canary may allow them on both. */
const CANARY_SAMPLES = 100;

/** The responses of both addresses to one request. */
class Trial {
  readonly olds: Observation[] = [];
  readonly news: Observation[] = [];
  isRateLimited = false;
  readonly #sample: Sampler;

  constructor(sample: Sampler) {
    this.#sample = sample;
  }

  get isServed(): boolean {
    return this.olds.some(isSuccess) && this.news.some(isSuccess);
  }

  /** The failures of the new address, unless the old one has failed too. */
  get newFailures(): Samples {
    const isFailure = (one: Observation): boolean =>
      isBroken(one) || one.followsFailure === true || (this.olds.some(works) && !works(one));
    return this.olds.some(isFailure) ? [] : this.news.filter(isFailure);
  }

  async take(side: Side): Promise<void> {
    const observation = await this.#sample(side);
    if (observation) (side === 'old' ? this.olds : this.news).push(observation);
    else this.isRateLimited = true;
  }

  /** One good response does not rule out that every second request fails. If a rate limit refuses this one, nothing is lost. */
  async confirm(): Promise<void> {
    const second = this.news.length === 1 && this.isServed ? await this.#sample('new') : undefined;
    if (second) this.news.push(second);
  }

  async takeWhile(side: Side, total: number, isNeeded: (failures: number) => boolean): Promise<void> {
    const samples = side === 'old' ? this.olds : this.news;
    while (samples.length < total && !this.isRateLimited && isNeeded(this.newFailures.length))
      await this.take(side);
  }
}

/** Repeats a request while it differs, or fails only at the new address. */
export async function compareRequest(request: ProbeRequest, sample: Sampler): Promise<Comparison> {
  const trial = new Trial(sample);
  const constant = await constantDifference(request, trial);
  const isCompared = isComparable(request, trial);
  const isUndecided = isCompared && !constant && !trial.isRateLimited;
  const difference = isUndecided ? await intermittentFailure(trial) : constant;
  return {
    request,
    difference,
    isServed: isCompared && request.method === 'GET' && trial.isServed,
    isInformative: isCompared && trial.olds.some(dependsOnRoute),
    doubt: doubtOf(trial, isUndecided),
    old: trial.olds[0],
    hasVaryingBody: trial.isServed && hasVaryingBody(trial),
  };
}

async function constantDifference(request: ProbeRequest, trial: Trial): Promise<Difference | undefined> {
  const { olds, news } = trial;
  let difference: Difference | undefined;
  for (const side of TURNS) {
    await trial.take(side);
    // Fewer samples cannot rule out a dynamic page, but opened access is too important to drop.
    difference = isComparable(request, trial)
      ? (openedAccess(olds, news) ?? (trial.isRateLimited ? undefined : changedFields(olds, news)))
      : undefined;
    if (trial.isRateLimited || (news.length > 0 && !difference)) break;
  }
  if (difference?.level !== 'opened' || news.every((one) => openedAccess(olds, [one]))) return difference;
  await trial.takeWhile('old', CANARY_SAMPLES, () => openedAccess(olds, news) !== undefined);
  return openedAccess(olds, news);
}

function hasVaryingBody({ olds, news }: Trial): boolean {
  const before = new Set(olds.map(({ fields }) => fields['body']));
  return before.size > 1 && !news.some(({ fields }) => before.has(fields['body']));
}

/**
 * A handshake that neither address accepts is an ordinary GET, and so is a cross-origin request that is redirected to
 * HTTPS. The plain GET of the URL covers both, and proxies differ harmlessly in how they refuse them.
 */
function isComparable({ isHandshake, origin }: ProbeRequest, { olds, news }: Trial): boolean {
  const all = [...olds, ...news];
  if (isHandshake) return all.some(isUpgrade);
  return origin === undefined || !all.some(({ isHttpsRedirect }) => isHttpsRedirect === true);
}

/** One bad pod, canary or replica fails only some requests. */
async function intermittentFailure(trial: Trial): Promise<Difference | undefined> {
  const { failures, news, olds } = INTERMITTENT;
  await trial.confirm();
  await trial.takeWhile('old', olds, (count) => count > 0);
  await trial.takeWhile('new', news, (count) => count > 0 && count < failures);
  await trial.takeWhile('old', 2 * olds, (count) => count > 1);
  const [before] = trial.olds;
  const [failure] = trial.newFailures;
  if (!before || !failure || trial.isRateLimited || trial.newFailures.length < failures) return undefined;
  const status = failure.followsFailure === true ? '5xx' : failure.status;
  return {
    level: 'fails',
    fields: ['status'],
    before,
    after: { ...failure, fields: { status: `sometimes ${status}` } },
  };
}

/** A single failure may be chance. */
function doubtOf({ isRateLimited, newFailures }: Trial, wasExamined: boolean): Comparison['doubt'] {
  if (isRateLimited) return 'rate-limit';
  return wasExamined && newFailures.length > 1 ? 'failures' : undefined;
}

const isUpgrade = ({ status }: Observation): boolean => status === '101';
const isSuccess = (one: Observation): boolean => one.status.startsWith('2') || isUpgrade(one);
const isMissing = ({ status }: Observation): boolean => status === '404' || status === '405';
const isBroken = ({ status }: Observation): boolean => status === '5xx' || status === 'no response';
const dependsOnRoute = (one: Observation): boolean =>
  !isBroken(one) && one.status !== '404' && one.isHttpsRedirect !== true;
const works = (one: Observation): boolean => isSuccess(one) || one.status.startsWith('3');

/** A 5xx says nothing about access: it can be an outage, or nginx's rate limit. */
function openedAccess(olds: Samples, news: Samples): Difference | undefined {
  const refusals = olds.filter(({ status }) => status !== '5xx');
  const [before] = refusals;
  if (!before || refusals.some((one) => isSuccess(one) || one.isHttpsRedirect)) return undefined;
  const isDenied = refusals.every(
    (one) => /^40[13]$/.test(one.status) || (one.status.startsWith('3') && one.isLocalRedirect !== true),
  );
  // Most applications have no page at a derived path, so their own 404, redirect or login shows opened access too.
  const after = news.find(
    (one) =>
      isSuccess(one) ||
      refusals.every((refusal) => skipsClientCertificate(refusal, one)) ||
      (isDenied && one.isLocalRedirect === true) ||
      (one.status === '401' && refusals.every(({ status }) => status === '403')) ||
      (isMissing(one) && !one.isFromProxy && !refusals.some(isMissing)),
  );
  return after && { level: 'opened', fields: ['status'], before, after };
}

/** Whether the old address refused a client for its missing certificate, and the new one lets it reach a login or a backend. */
function skipsClientCertificate(before: Observation, after: Observation): boolean {
  if (before.requestsCertificate !== true || !/^(?:3..|40[13])$/.test(after.status)) return false;
  if (after.requestsCertificate === true)
    return /^(?:400|no response)$/.test(before.status) && after.status === '401';
  return after.status !== before.status || after.fields['location'] !== before.fields['location'];
}

function changedFields(olds: Samples, news: Samples): Difference | undefined {
  const [before] = olds;
  const [after] = news;
  if (!before || !after) return undefined;
  const all = [...olds, ...news];
  // Another status changes every field but the certificate.
  const names = all.every(({ fields }) => fields['status'] === before.fields['status'])
    ? Object.keys({ ...before.fields, ...after.fields })
    : ['status', ...(all.some(({ status }) => status === 'no response') ? [] : ['certificate'])];
  const changed = names.filter((name) => {
    const oldValues = new Set(olds.map((one) => one.fields[name]));
    const newValues = news.map((one) => one.fields[name]);
    // A value that varies, such as a policy with a nonce, can still be lost.
    const isDecisive = oldValues.size === 1 || newValues.every((value) => value === undefined);
    return isDecisive && !newValues.some((value) => oldValues.has(value));
  });
  if (changed.length === 0) return undefined;
  const fields = [...new Set(changed.map((name) => (name.startsWith(JSON_FIELD) ? 'body' : name)))];
  return { level: breaksClients(fields, before, after) ? 'fails' : 'differs', fields, before, after };
}

function breaksClients(fields: readonly string[], before: Observation, after: Observation): boolean {
  return (
    (fields.includes('status') && (isUpgrade(before) || (works(before) && !works(after)))) ||
    (fields.includes('certificate') &&
      (before.fields['certificate'] === 'valid' || after.fields['certificate'] === 'not for this name'))
  );
}
