import { stringify } from 'yaml';

import { labelOf, percentText } from '../../operations/management/api/format.js';
import type {
  BackendView,
  ExplainedResponse,
  Explanation,
  PolicyView,
} from '../../operations/management/api/routes.js';
import { OperatorError } from '../../shared/util/errors.js';
import { type ManagementAccess, queryManagement } from './query-management.js';
import { remedyText } from '../../shared/causes/object-problems.js';

export interface ExplainOptions extends ManagementAccess {
  readonly header?: readonly string[];
  /** Prints all fields in this format, including internal keys. Undefined: a summary for people. */
  readonly output?: string | undefined;
}

/** `trickster-gateway explain`: what a running gateway would do with a request. */
export async function explainCommand(words: readonly string[], options: ExplainOptions): Promise<string> {
  const [method = '', url = ''] = words.length > 1 ? words : ['GET', words[0] ?? ''];
  if (words.length > 2 || !URL.parse(url)?.host)
    throw new OperatorError(
      'ERR_USAGE',
      'explain needs [METHOD] URL, such as GET https://shop.example.com/cart',
    );
  const query = new URLSearchParams([
    ['method', method],
    ['url', url],
    ...(options.header ?? []).map((header): [string, string] => ['header', header]),
  ]);
  const explanation = await queryManagement<Explanation>(
    options,
    `/trickster/explain?${query.toString()}`,
    (json) => 'answers' in json || 'problem' in json,
  );
  if (options.output === 'json') return `${JSON.stringify(explanation, undefined, 2)}\n`;
  return options.output === undefined ? summarize(explanation) : stringify(explanation);
}

/** One YAML document for each socket that could receive the request. */
function summarize({ problem, answers }: Explanation): string {
  const documents = answers ? answers.map(responseSummary) : [{ problem }];
  return documents.map((document) => stringify(document, { lineWidth: 0 })).join('---\n');
}

function responseSummary({ summary, entrances, rule, problems, backends = [] }: ExplainedResponse): object {
  return {
    result: summary,
    problems: problems?.map((one) => ({
      object: labelOf(one.subject),
      cause: one.cause,
      fix: remedyText(one),
    })),
    listeners: unlessEmpty(entrances.map(({ name, address }) => `${name} (${address})`)),
    ...(rule && {
      matches: rule.matches,
      policies: policyNames(rule.policies),
      controls: unlessEmpty(rule.controls ?? []),
      filters: unlessEmpty(rule.filters),
      steps: rule.steps,
      see: rule.stepReference,
      error: rule.refusal,
      backends: unlessEmpty(rule.backends.map((backend, i) => backendSummary(backend, backends[i]))),
    }),
  };
}

function backendSummary(
  backend: BackendView,
  caching: NonNullable<ExplainedResponse['backends']>[number] | undefined,
): object {
  const { id, share, refusal, cache, policies, endpoints, endpointCount } = backend;
  const states = endpoints.map(
    ({ address, state, problem }) => `${address} ${state}${problem === undefined ? '' : ` (${problem})`}`,
  );
  const more = endpointCount > endpoints.length ? [`and ${endpointCount - endpoints.length} more`] : [];
  return {
    name: id === undefined ? 'invalid reference' : labelOf(id),
    ...(share < 1 && { share: percentText(share) }),
    error: refusal,
    policies: policyNames(policies),
    cached: cache !== undefined,
    query: caching?.query,
    nothingStored: caching?.nothingStored,
    ...(id !== undefined && {
      endpoints: unlessEmpty([...states, ...more]) ?? 'none is ready, so requests get 503',
    }),
  };
}

function policyNames(policies: readonly PolicyView[]): readonly string[] | undefined {
  return unlessEmpty(policies.map(({ id, attachedTo }) => `${labelOf(id)} (on the ${attachedTo})`));
}

function unlessEmpty<T>(items: readonly T[]): readonly T[] | undefined {
  return items.length > 0 ? items : undefined;
}
