import { FieldList } from '../../engine/exchange/message/fields.js';
import { PlainRequestHead, type RequestHead } from '../../engine/exchange/message/heads.js';
import { compilePathModifier } from '../../engine/filters/path-modifier.js';
import { normalisePath } from '../../engine/http/normalise-path.js';
import type { Candidate } from '../../engine/routing/candidate.js';
import type { ServerTable } from '../../engine/routing/routing-tables.js';
import type { PathModifier } from '../../shared/ir/http-filter.js';
import type { HttpMatch, HttpRoute, HttpRule } from '../../shared/ir/http.js';
import type { Behavior } from './behavior.js';
import { digestOf } from './canonical.js';
import { compareBehavior } from './compare-behavior.js';
import type { FindingSet } from './finding-set.js';
import {
  conditionalMatches,
  conditionProbes,
  type Conditions,
  hasConditions,
  MAX_CONDITION_SETS,
  type PathProbe,
  pathProbes,
} from './probes.js';
import type { Side } from './side.js';

/** The server that a host reaches on one side. */
export interface Reached {
  readonly side: Side;
  readonly server: ServerTable<HttpRule> | undefined;
}

export interface Host {
  /** For the report: `https://*.example.com`. */
  readonly subject: string;
  readonly scheme: 'http' | 'https';
  readonly authority: string;
  readonly hostname: string;
}

const REGEX_REASON = 'regular expressions were compared by sample requests only';

/** Compares the HTTP requests to one host. */
export function compareHost(host: Host, sides: readonly [Reached, Reached], findings: FindingSet): void {
  const [before, after] = [candidatesOf(sides[0], host), candidatesOf(sides[1], host)];
  const agreeOn = (keep: (match: HttpMatch) => boolean): boolean =>
    isSameList(signature(sides[0], before, keep), signature(sides[1], after, keep));
  if (agreeOn(() => true)) return;
  const matches = [...before, ...after].map(({ source }) => source.match);
  if (matches.some(hasValueRegex) || !agreeOn(hasPathRegex))
    findings.addInconclusive(host.subject, REGEX_REASON);
  const conditional = matches.filter(hasConditions);
  for (const probe of pathProbes(matches)) {
    const competing = conditionalMatches(conditional, probe.path);
    if (competing.length > MAX_CONDITION_SETS) {
      findings.addInconclusive(
        host.subject,
        `more than ${MAX_CONDITION_SETS} matches share a path, and were not compared in pairs`,
      );
    }
    for (const conditions of conditionProbes(competing))
      compareRequest({ host, probe, conditions }, sides, findings);
  }
}

function candidatesOf({ side, server }: Reached, { hostname }: Host): readonly Candidate<HttpRule>[] {
  const table = server?.hosts.find(hostname);
  return table ? side.candidatesOf(table.virtualHost) : [];
}

/** Equal signatures mean equal behavior for every request, with or without regular expressions. */
function signature(
  reached: Reached,
  candidates: readonly Candidate<HttpRule>[],
  keep: (match: HttpMatch) => boolean,
): readonly string[] {
  return candidates
    .filter(({ source }) => keep(source.match))
    .map(({ rule, source }) =>
      JSON.stringify([source.match, behaviorOf(reached, rule), pathModifiersOf(rule)]),
    );
}

function isSameList(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((item, index) => item === b[index]);
}

function hasPathRegex({ path }: HttpMatch): boolean {
  return path.type === 'regex';
}

/** A match on Host competes with the choice of the host itself, so it is only sampled too. */
function hasValueRegex({ headers, queryParams }: HttpMatch): boolean {
  return (
    [...headers, ...queryParams].some(({ type }) => type === 'regex') ||
    headers.some(({ name }) => name === 'host')
  );
}

interface Request {
  readonly host: Host;
  readonly probe: PathProbe;
  readonly conditions: Conditions;
}

function compareRequest(request: Request, sides: readonly [Reached, Reached], findings: FindingSet): void {
  const head = headOf(request);
  if (!head) return;
  const {
    host: { subject },
    probe,
    conditions: { method, headers },
  } = request;
  const [before, after] = sides.map(({ server }) => server?.hosts.match(head));
  // The pattern hides the other paths that this one stands for.
  if (probe.isOpenEnded && [before, after].some((found) => found?.pattern))
    findings.addInconclusive(subject, REGEX_REASON);
  const changes = compareBehavior(
    before && effectOf(sides[0], before, head),
    after && effectOf(sides[1], after, head),
  );
  for (const change of changes) {
    findings.add({
      ...change,
      subject,
      paths: [probe.label],
      ...(before && { before: ruleName(before) }),
      ...(after && { after: ruleName(after) }),
      example: { method, url: `${head.scheme}://${head.authority}${head.path}`, headers },
    });
  }
}

/** Undefined for a path that the gateway refuses before routing. */
function headOf({
  host: { scheme, authority },
  probe,
  conditions: { method, headers, query },
}: Request): RequestHead | undefined {
  const search = Object.entries(query)
    .map((pair) => pair.map(encodeURIComponent).join('='))
    .join('&');
  const normalised = normalisePath(search === '' ? probe.path : `${probe.path}?${search}`);
  if ('problem' in normalised) return undefined;
  return new PlainRequestHead({
    method,
    scheme,
    authority,
    path: normalised.path,
    fields: new FieldList(Object.entries(headers).flat()),
  });
}

function behaviorOf({ side, server }: Reached, rule: HttpRule): Behavior {
  const behavior = side.behaviors.ofRule(rule);
  const validation = server?.server.tls?.clientValidation;
  if (validation?.mode !== 'require') return behavior;
  return {
    ...behavior,
    guards: [{ name: 'client certificates', digest: digestOf(validation) }, ...behavior.guards],
  };
}

/** Two rewrites are equal where they produce the same path. */
function effectOf(
  reached: Reached,
  { rule, matchedPrefix }: Candidate<HttpRule>,
  { path, queryStart }: RequestHead,
): Behavior {
  const behavior = behaviorOf(reached, rule);
  const paths = pathModifiersOf(rule).map((modifier) =>
    compilePathModifier(modifier)(path, queryStart, matchedPrefix),
  );
  return {
    ...behavior,
    settings: { ...behavior.settings, 'path rewrite': paths.filter((other) => other !== path).join() },
  };
}

function pathModifiersOf({ filters, backends }: HttpRule): readonly PathModifier[] {
  return [...filters, ...backends.flatMap((backend) => backend.filters)].flatMap((filter) =>
    filter.type === 'rewrite' || filter.type === 'redirect' ? (filter.path ?? []) : [],
  );
}

function ruleName({ source: { route, rule } }: Candidate<HttpRule>): string {
  return `${routeName(route)} rule ${rule.name ?? rule.index}`;
}

function routeName({ kind, namespace, name }: HttpRoute): string {
  return `${kind} ${namespace}/${name}`;
}
