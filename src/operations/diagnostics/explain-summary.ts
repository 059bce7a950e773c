/** The sentences with which `explain` says what becomes of a request. */
import { isPreflight } from '../../engine/pipeline/filters/cors.js';
import type { DryRunResult, RuleSource } from '../../engine/runtime/dry-run/dry-run.js';
import { CAUSES } from '../../shared/causes/causes.js';
import { labelOf } from '../management/api/format.js';
import type { ClientVerdict, OwnResponse } from '../management/api/routes.js';
import { routeId } from './object-ids.js';

export function matchSentences({ routing, reached, response }: DryRunResult): readonly string[] {
  const { outcome, host, route = '', ruleName, ruleIndex = 0 } = routing;
  if (outcome === 'found') {
    const matched = reached?.replaces ?? reached;
    const isRewritten = matched && (matched.route.key !== route || matched.rule.index !== ruleIndex);
    return [
      `The request matches ${ruleText(route, ruleName, ruleIndex)}.`,
      ...(isRewritten ? ['A snippet rewrites it to the rule shown.'] : []),
      ...(reached?.replaces
        ? [`A backend may take its path for one of ${sourceText(reached)}, so that rule handles it.`]
        : []),
    ];
  }
  if (!isUnrouted(response)) return ['The request matches no rule.'];
  return [
    {
      'no-route': `No rule of the routes for the host ${host} matches the request, so it gets 404.`,
      'no-host': `No route on this listener serves the host ${host}, so the request gets 404. Check the route's hostnames and status.`,
      misdirected: `The TLS server name and the host ${host} select different listeners, so the request gets 421.`,
      'no-server': `No listener on this port has a hostname that matches ${host}, so the request gets 404.`,
      'no-listener': 'The listener is not served.',
    }[outcome],
  ];
}

function isUnrouted(response: DryRunResult['response']): boolean {
  return response?.cause === 'no-route' || response?.cause === 'misdirected-request';
}

function sourceText({ route, rule }: RuleSource): string {
  return ruleText(route.key, rule.name, rule.index);
}

function ruleText(route: string, name: string | undefined, index: number): string {
  return `rule ${name === undefined ? index : `"${name}"`} of ${labelOf(routeId(route))}`;
}

interface Responder {
  /** The title of the access control that responds. */
  readonly control: string | undefined;
  readonly verdicts: readonly ClientVerdict[] | undefined;
}

export function responseSentences(
  own: OwnResponse | undefined,
  run: DryRunResult,
  { control, verdicts = [] }: Responder,
): readonly string[] {
  // `matchSentences` has the status of a request that matches nothing.
  if (!own || (run.routing.outcome !== 'found' && isUnrouted(run.response))) return [];
  const step = control === undefined ? '' : ` (${control})`;
  return [`The gateway ${actionOf(own, run)}${step}.`, ...reasonsOf(run, verdicts)];
}

function actionOf({ status, cause, location }: OwnResponse, { request, response }: DryRunResult): string {
  if (status === 0) return 'closes the connection';
  if (location !== undefined) return `responds with ${status}, and redirects to ${location}`;
  const isOfCors = cause === undefined && response?.control === undefined && isPreflight(request);
  return `responds with ${status}${isOfCors ? ' to this CORS preflight' : ''}`;
}

function reasonsOf(
  { response, clientAddress, hasBackend }: DryRunResult,
  verdicts: readonly ClientVerdict[],
): readonly string[] {
  const cause = response?.cause;
  if (cause === undefined) return [];
  if (cause === 'unauthenticated')
    return [
      'The request has no credentials.',
      ...(hasBackend ? ['With valid ones, it goes to the backends shown.'] : []),
    ];
  const denial = verdicts.find(({ verdict }) => verdict === 'denied');
  return denial && (cause === 'ip-denied' || cause === 'location-denied')
    ? [`The client ${clientAddress} is refused by ${denial.control} of ${denial.policy}.`]
    : [`Reason: ${CAUSES[cause].text}.`];
}
