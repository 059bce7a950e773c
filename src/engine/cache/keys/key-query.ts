import type { CachePolicy, KeyQuery } from '../../../shared/ir/cache-policy.js';
import {
  decodeComponent,
  mayBeReadAsVariable,
  parameterNameOf,
} from '../../../shared/formats/http/query-decoding.js';
import { type NameTest, nameTest } from '../../../shared/util/text/name-test.js';
import { canonicalName, isSameName } from '../../../shared/formats/http/header-names.js';

/** Returns a test for raw parameter names. Backends decode names, so it ignores percent-encoding in names and patterns. */
export function parameterTest(patterns: readonly string[]): NameTest {
  const tests = patterns.map(nameTest);
  const decodedTests = patterns.map((pattern): NameTest => {
    const text = decodeComponent(pattern.replace(/\*$/, ''));
    return pattern.endsWith('*') ? (name) => name.startsWith(text) : (name) => name === text;
  });
  const all = patterns.some((pattern) => decodeComponent(pattern) !== pattern)
    ? [...tests, ...decodedTests]
    : tests;
  return (name) => {
    const decoded = decodeComponent(name);
    return (
      all.some((matches) => matches(decoded)) || (decoded !== name && tests.some((matches) => matches(name)))
    );
  };
}

/** The query parameters that a policy puts into the key. */
export class QueryChoice {
  readonly #isIncluding: boolean;
  readonly #isSorted: boolean;
  readonly #tests: readonly NameTest[];
  readonly #names: readonly string[];

  constructor({ mode, names, isSorted }: KeyQuery) {
    this.#isIncluding = mode === 'include';
    this.#isSorted = isSorted;
    this.#tests = names.map((name) => parameterTest([name]));
    this.#names = names.map(decodeComponent);
  }

  /** Returns `name=value` for each selected parameter as it was sent, in the same order for equivalent requests. */
  of(query: string): readonly string[] {
    const pairs = query.split('&').filter((pair) => pair !== '');
    const rest = pairs.filter((pair) => !this.#tests.some((matches) => matches(nameOf(pair))));
    if (!this.#isIncluding) return this.#isSorted ? sortedByName(rest) : rest;
    // The order is kept if a backend may confuse another parameter with a listed one, because it decides which value wins.
    if (rest.some((pair) => this.#resemblesName(pair)))
      return pairs.filter(
        (pair) => this.#resemblesName(pair) || this.#tests.some((matches) => matches(nameOf(pair))),
      );
    // Each named parameter is listed with all its values. The order of names in the request does not matter.
    return this.#tests.flatMap((matches) => sortedByName(pairs.filter((pair) => matches(nameOf(pair)))));
  }

  #resemblesName(pair: string): boolean {
    const name = parameterNameOf(pair).trimStart();
    return this.#names.some((listed) =>
      listed.endsWith('*')
        ? isSameName(name.slice(0, listed.length - 1), listed.slice(0, -1))
        : mayBeReadAsVariable(name, listed),
    );
  }
}

/** Returns undefined if the whole query string is part of the key, exactly as it was sent. */
export function queryChoiceOf(query: KeyQuery | undefined): QueryChoice | undefined {
  const isAll = !query || (query.mode === 'exclude' && query.names.length === 0 && !query.isSorted);
  return isAll ? undefined : new QueryChoice(query);
}

/** Returns the URI with only the query parameters that are part of the key. */
export function withChosenQuery(uri: string, choice: QueryChoice | undefined): string {
  const at = uri.indexOf('?');
  if (!choice || at < 0) return uri;
  const query = choice.of(uri.slice(at + 1)).join('&');
  return uri.slice(0, at) + (query === '' ? '' : `?${query}`);
}

/** Removes the matching parameters from a URI or request target. Without a match, the text is returned unchanged. */
export function withoutParameters(uri: string, isRemoved: NameTest | undefined): string {
  const at = isRemoved ? uri.indexOf('?') : -1;
  if (!isRemoved || at < 0) return uri;
  const pairs = uri
    .slice(at + 1)
    .split('&')
    .filter((pair) => pair !== '');
  const kept = pairs.filter((pair) => !isRemoved(nameOf(pair)));
  if (kept.length === pairs.length) return uri;
  return kept.length === 0 ? uri.slice(0, at) : `${uri.slice(0, at)}?${kept.join('&')}`;
}

/** Returns a function that reduces a URI to the form under which a policy stores it. */
export function uriReducerOf({
  keyQuery,
  stripQuery,
}: Pick<CachePolicy, 'keyQuery' | 'stripQuery'>): (uri: string) => string {
  const choice = queryChoiceOf(keyQuery);
  const isStripped = stripQuery && parameterTest(stripQuery);
  return (uri) => withChosenQuery(withoutParameters(uri, isStripped), choice);
}

function nameOf(pair: string): string {
  const at = pair.indexOf('=');
  return at < 0 ? pair : pair.slice(0, at);
}

/** Values of the same name keep their order, which may be significant. They are sorted by the name's first spelling. */
function sortedByName(pairs: readonly string[]): readonly string[] {
  if (pairs.length < 2) return pairs;
  const spellings = new Map<string, string>();
  const named = pairs.map((pair) => {
    const spelling = nameOf(pair);
    const variable = canonicalName(decodeComponent(spelling));
    const name = spellings.get(variable) ?? spelling;
    spellings.set(variable, name);
    return { pair, name };
  });
  named.sort((a, b) => (a.name === b.name ? 0 : a.name < b.name ? -1 : 1));
  return named.map(({ pair }) => pair);
}
