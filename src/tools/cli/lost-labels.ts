/** Finds the label matchers of a query that select other series of the gateway than of ingress-nginx. */

/** These name the scraped pod or its Service. */
const TARGET_LABELS = ['job', 'instance', 'pod', 'container', 'controller_pod', 'controller_namespace'];
const GATEWAY = 'trickster-gateway';

/** `label="value"`, with any of PromQL's operators and quotes. */
const MATCHER = /\b(\w+)\s*(=~|!~|!=|=)\s*(["'`])((?:\\.|(?!\3)[^\\])*)\3/g;
/** A label's value can contain braces, as the variables of Flagger and Argo Rollouts do. */
const SELECTOR = /^\s*\{((?:"(?:\\.|[^"\\])*"|'[^']*'|`[^`]*`|[^"'`}])*)\}/;

/** The statuses of ingress-nginx for which the gateway has another. */
const CHANGED_STATUSES = [
  { theirs: '502', ours: '503', cause: 'a failed connection' },
  { theirs: '503', ours: '500', cause: 'a missing Service' },
] as const;

export const HONOR_LABELS = "names the gateway's namespace, unless its PodMonitor has honorLabels";

interface Matcher {
  readonly text: string;
  readonly label: string;
  readonly operator: string;
  readonly value: string;
}

/** @param rest the text of a query after the name of a metric. */
export function describeLostLabels(rest: string): readonly string[] {
  const matchers = Array.from(
    (SELECTOR.exec(rest)?.[1] ?? '').matchAll(MATCHER),
    ([text, label = '', operator = '', , value = '']): Matcher => ({ text, label, operator, value }),
  );
  return matchers.flatMap((matcher) => lossesOf(matcher).map((loss) => `${matcher.text} ${loss}`));
}

function lossesOf(matcher: Matcher): readonly string[] {
  const { label, value } = matcher;
  if (label === 'status')
    return CHANGED_STATUSES.filter(
      ({ theirs, ours }) => selects(matcher, theirs) && !selects(matcher, ours),
    ).map(({ ours, cause }) => `misses ${cause}, which is ${ours} here`);
  if (value.includes('trickster') || selects(matcher, GATEWAY)) return [];
  // A ServiceMonitor adds `service` with the name of ingress-nginx's own Service.
  const isOfController = (label === 'namespace' || label === 'service') && value.includes('ingress-nginx');
  if (TARGET_LABELS.includes(label) || isOfController) return ["does not select the gateway's pods"];
  return label === 'namespace' ? [HONOR_LABELS] : [];
}

function selects({ operator, value }: Matcher, candidate: string): boolean {
  const isEqual = operator.endsWith('~') ? matches(value, candidate) : value === candidate;
  return isEqual !== operator.startsWith('!');
}

/** A pattern with a template's variable may be invalid. */
function matches(pattern: string, candidate: string): boolean {
  try {
    return new RegExp(`^(?:${pattern.replaceAll('\\\\', '\\')})$`).test(candidate);
  } catch {
    return false;
  }
}
