import { printYaml, printYamlDocuments } from '../../shared/formats/print-yaml.js';
import {
  explainPath,
  type ExplainInput,
  requestText,
  responseText,
} from '../../operations/management/api/explain.js';
import { datedText, labelOf, percentText } from '../../operations/management/api/format.js';
import type { Problem } from '../../operations/management/api/overview.js';
import type {
  BackendView,
  ClientVerdict,
  ExplainedResponse,
  Explanation,
  PolicyView,
} from '../../operations/management/api/routes.js';
import {
  type ExplainedRequest,
  parseExplainedRequest,
} from '../../operations/management/explained-request.js';
import { usageError } from '../../shared/util/errors.js';
import { type ManagementAccess, queryManagement } from './query-management.js';
import { remedyText } from '../../shared/causes/object-problems.js';

export interface ExplainOptions extends ManagementAccess {
  readonly header?: readonly string[];
  readonly client?: string;
  /** Prints all fields in this format, including internal keys. Undefined: a summary for people. */
  readonly output?: string | undefined;
}

type RequestFlags = Pick<ExplainOptions, 'header' | 'client'>;

function inputOf(words: readonly string[], { header: headers = [], client }: RequestFlags): ExplainInput {
  const [method = '', url = ''] = words.length > 1 ? words : ['GET', words[0] ?? ''];
  if (words.length > 2)
    throw usageError('explain needs [METHOD] URL, such as GET https://shop.example.com/cart');
  return { method, url, headers, client };
}

export function parseRequest(words: readonly string[], flags: RequestFlags): ExplainedRequest {
  const request = parseExplainedRequest(inputOf(words, flags));
  if ('mistake' in request) throw usageError(request.mistake);
  return request;
}

/** `trickster-gateway explain`: what a running gateway would do with a request. */
export async function explainCommand(words: readonly string[], options: ExplainOptions): Promise<string> {
  // A mistake is reported without a gateway, and as a usage error.
  parseRequest(words, options);
  const query = explainPath(inputOf(words, options));
  if ('mistake' in query) throw usageError(query.mistake);
  const explanation = await queryManagement<Explanation>(
    options,
    `/trickster/${query.path}`,
    (json) => 'answers' in json || 'problem' in json,
  );
  return printExplanation(explanation, options.output, 'none is ready, so requests get 503');
}

/**
 * The summary has one YAML document for each socket that could receive the request. One that serves it comes first.
 *
 * @param noEndpoints what it says about a backend without endpoints.
 */
export function printExplanation(
  given: Explanation,
  output: string | undefined,
  noEndpoints: string,
): string {
  const explanation = {
    ...given,
    ...(given.answers && { answers: given.answers.toSorted((a, b) => rankOf(a) - rankOf(b)) }),
  };
  if (output === 'json') return `${JSON.stringify(explanation, undefined, 2)}\n`;
  if (output !== undefined) return printYaml(explanation);
  const { request, problem, problems, answers } = explanation;
  const documents = answers?.map((answer) => responseSummary(answer, noEndpoints)) ?? [
    { problem, problems: problems?.map(problemSummary) },
  ];
  return printYamlDocuments(documents.map((one) => ({ request: request && requestText(request), ...one })));
}

/** A backend comes before a route's own response, such as a redirect, and that before a 404 or a failed handshake. */
function rankOf({ routeId, response }: ExplainedResponse): number {
  if (routeId === undefined) return 2;
  return response ? 1 : 0;
}

function problemSummary(problem: Problem): object {
  return {
    object: labelOf(problem.subject),
    cause: datedText(problem.cause, problem.atMs),
    fix: remedyText(problem),
  };
}

function responseSummary(
  { summary, unchecked, otherReadings, client, entrances, rule, problems, backends = [] }: ExplainedResponse,
  noEndpoints: string,
): object {
  return {
    result: summary,
    unchecked,
    otherReadings: otherReadings?.map(({ routeId, rule: name, guards }) => ({
      rule: `${labelOf(routeId)}, rule ${name}`,
      guards: unlessEmpty(guards),
    })),
    client: client && (unlessEmpty(client.map(verdictText)) ?? 'no address or country rule applies'),
    problems: problems?.map(problemSummary),
    listeners: unlessEmpty(entrances.map(({ name, address }) => `${name} (${address})`)),
    ...(rule && {
      matches: rule.matches,
      policies: policyNames(rule.policies),
      controls: unlessEmpty(rule.controls ?? []),
      filters: unlessEmpty(rule.filters),
      steps: rule.steps,
      error: rule.refusal,
      failover: rule.failover && datedText(rule.failover, rule.failoverAtMs),
      backends: unlessEmpty(
        rule.backends.map((backend, i) => backendSummary(backend, backends[i], noEndpoints)),
      ),
    }),
  };
}

function verdictText({ policy, control, verdict, location }: ClientVerdict): string {
  return `${policy} ${control} - ${verdict}${location === undefined ? '' : ` (${location})`}`;
}

function backendSummary(
  backend: BackendView,
  caching: NonNullable<ExplainedResponse['backends']>[number] | undefined,
  noEndpoints: string,
): object {
  const { id, share, refusal, cache, policies } = backend;
  return {
    name: id === undefined ? 'invalid reference' : labelOf(id),
    ...(share < 1 && { share: percentText(share) }),
    standby: backend.isStandby,
    error: refusal,
    response: refusal === undefined && caching?.response ? responseText(caching.response) : undefined,
    policies: policyNames(policies),
    cached: cache !== undefined,
    query: caching?.query,
    sharing: caching?.sharing,
    nothingStored: caching?.nothingStored,
    ...(id !== undefined && { endpoints: endpointsSummary(backend, noEndpoints) }),
  };
}

function endpointsSummary(
  { isForeign, endpoints, endpointCount }: BackendView,
  noEndpoints: string,
): string | readonly string[] {
  if (isForeign) return 'not shown, because they are in another namespace';
  const states = endpoints.map(
    ({ address, state, problem }) => `${address} ${state}${problem === undefined ? '' : ` (${problem})`}`,
  );
  const more = endpointCount > endpoints.length ? [`and ${endpointCount - endpoints.length} more`] : [];
  return unlessEmpty([...states, ...more]) ?? noEndpoints;
}

function policyNames(policies: readonly PolicyView[]): readonly string[] | undefined {
  return unlessEmpty(policies.map(({ id, attachedTo }) => `${labelOf(id)} (on the ${attachedTo})`));
}

function unlessEmpty<T>(items: readonly T[]): readonly T[] | undefined {
  return items.length > 0 ? items : undefined;
}
