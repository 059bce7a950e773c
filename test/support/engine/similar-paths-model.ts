/**
 * The rules of similar paths as the manual states them. The model shares no code with the router, and runs no regular
 * expression: a pattern is a list of segments, so what it matches and names follows from its structure.
 */
import * as fc from 'fast-check';

/** The names that a segment may have. An empty list allows any. */
type Segment = readonly string[];

export interface ModelRule {
  readonly type: 'exact' | 'prefix' | 'regex';
  readonly segments: readonly Segment[];
  /** A pattern continues with one or more segments, the last of which has this ending. */
  readonly ending: string;
  /** Makes a pattern longer, and so changes its precedence. */
  readonly padding: number;
  readonly isForOptions: boolean;
  readonly guard: 'staff' | 'office' | 'limit' | 'detector' | undefined;
}

export interface ModelRequest {
  readonly method: string;
  readonly path: string;
}

const NAMES = ['admin', 'Admin', 'en', 'x.php'];

const name = fc.constantFrom(...NAMES).map((one): Segment => [one]);
const guard = fc.constantFrom(undefined, undefined, 'staff' as const, 'office', 'limit', 'detector');
const plain = { ending: fc.constant(''), padding: fc.constant(0), isForOptions: fc.constant(false), guard };

export const modelRules: fc.Arbitrary<readonly ModelRule[]> = fc.uniqueArray(
  fc.oneof(
    fc.record({
      ...plain,
      type: fc.constant('exact' as const),
      segments: fc.array(name, { minLength: 1, maxLength: 2 }),
    }),
    {
      weight: 3,
      arbitrary: fc.record({
        ...plain,
        type: fc.constant('prefix' as const),
        segments: fc.array(name, { maxLength: 2 }),
      }),
    },
    {
      weight: 3,
      arbitrary: fc.record({
        type: fc.constant('regex' as const),
        segments: fc.array(fc.oneof(name, fc.constantFrom<Segment>([], ['en', 'admin'])), { maxLength: 2 }),
        ending: fc.constantFrom('', '.php'),
        padding: fc.nat(6),
        isForOptions: fc.constantFrom(false, false, false, true),
        guard,
      }),
    },
  ),
  { minLength: 2, maxLength: 9, size: 'max', selector: (rule) => `${rule.type} ${valueOf(rule)}` },
);

export const modelRequest: fc.Arbitrary<ModelRequest> = fc.record({
  method: fc.constantFrom('GET', 'GET', 'OPTIONS'),
  path: fc
    .tuple(
      fc.array(fc.constantFrom(...NAMES, 'EN', 'other'), { minLength: 1, maxLength: 3 }),
      fc.constantFrom('/', '/', '/', '%2F'),
      fc.constantFrom('', '', '/'),
    )
    .map(([names, separator, end]) => `/${names.join(separator)}${end}`),
});

/** The value of the rule's path match. */
export function valueOf({ type, segments, ending, padding }: ModelRule): string {
  if (type !== 'regex') return segments.map((names) => `/${names.join()}`).join('');
  const parts = segments.map((names) => (names.length > 1 ? `(${names.join('|')})` : (names[0] ?? '[^/]+')));
  return (
    `${parts.map((part) => `/${part}`).join('')}/*${ending}`.replaceAll('.', '\\.').replace('/*', '/.*') +
    '(?:)'.repeat(padding)
  );
}

function matches(rule: ModelRule, { method, path }: ModelRequest, fold = (text: string) => text): boolean {
  const given = fold(path).split('/').slice(1);
  const rest = given.slice(rule.segments.length);
  const fits = (names: Segment, text = ''): boolean =>
    names.length === 0 ? text !== '' : names.map(fold).includes(text);
  if (!rule.segments.every((names, index) => fits(names, given[index]))) return false;
  if (rule.isForOptions && method !== 'OPTIONS') return false;
  if (rule.type === 'regex') return rest.at(-1)?.endsWith(rule.ending) === true;
  return rule.type === 'prefix' || rest.length === 0;
}

function matchesAnySpelling(rule: ModelRule, { method, path }: ModelRequest): boolean {
  const spellings = [path, path.endsWith('/') ? path.slice(0, -1) : `${path}/`];
  return spellings.some((one) => matches(rule, { method, path: one }, (text) => text.toLowerCase()));
}

function specificityOf(rule: ModelRule): number {
  if (rule.type === 'exact') return 2000;
  return valueOf(rule).length + (rule.type === 'regex' ? 1000 : 0);
}

function names(pattern: ModelRule, other: ModelRule): boolean {
  const isSpelledOut = ({ segments }: ModelRule, index: number): boolean =>
    (segments[index]?.length ?? 0) > 0;
  return (
    pattern.isForOptions ||
    other.segments.every((_, index) => !isSpelledOut(other, index) || isSpelledOut(pattern, index))
  );
}

const isAccessControl = ({ guard: kind }: ModelRule): boolean => kind === 'staff' || kind === 'office';

/** The rule that routes one spelling of a path, and the others whose guards apply to it. */
function rulesFor(all: readonly ModelRule[], request: ModelRequest, isNginx: boolean) {
  const rules = all.toSorted(
    (a, b) => specificityOf(b) - specificityOf(a) || (valueOf(a) < valueOf(b) ? -1 : 1),
  );
  const own = rules.find((rule) => matches(rule, request));
  const similar = rules.filter((rule) => rule !== own && matchesAnySpelling(rule, request));
  const isHidden = (rule: ModelRule): boolean =>
    rule.type === 'prefix' &&
    !matches(rule, request) &&
    similar.some((one) => specificityOf(one) === specificityOf(rule) && matches(one, request));
  const others = similar.filter((rule) => !own || specificityOf(rule) > specificityOf(own));
  if (own?.type !== 'regex' || isNginx) return { own, others };
  const before = [own];
  for (const rule of similar.filter((one) => !others.includes(one) && !isHidden(one))) {
    const protects = isAccessControl(rule) && rule.guard !== own.guard;
    if (protects && before.some((pattern) => names(pattern, rule))) continue;
    if (protects) others.push(rule);
    if (!matches(rule, request)) continue;
    if (rule.type === 'prefix') break;
    before.push(rule);
  }
  return { own, others };
}

/** The sorted names of the guards that can refuse the request. Undefined if no rule matches it. */
export function expectedGuards(
  rules: readonly ModelRule[],
  request: ModelRequest,
  isNginx: boolean,
): readonly string[] | undefined {
  if (!rules.some((rule) => matches(rule, request))) return undefined;
  const guards = [request.path, request.path.replaceAll('%2F', '/')]
    .map((path) => rulesFor(rules, { ...request, path }, isNginx))
    .flatMap(({ own, others }) => [own, ...others].flatMap((rule) => rule?.guard ?? []));
  return [...new Set(guards)].filter((kind) => kind !== 'detector').sort();
}
