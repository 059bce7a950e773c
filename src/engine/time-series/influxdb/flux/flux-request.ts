import { isRecord } from '../../../../shared/util/is-record.js';
import type { SubQuery } from '../../provider.js';
import type { QueryRequest } from '../../query/database-request.js';
import { NotSplittable } from '../../syntax/statement-tokens.js';

/**
 * The annotation lines that can precede a table. All are requested, because they show where the type of a
 * column changes.
 */
export const ANNOTATIONS = ['datatype', 'group', 'default'] as const;
export type Annotation = (typeof ANNOTATIONS)[number];

/** The members of a request and its dialect, with the values that select the standard response. */
const USUAL = new Map<string, readonly unknown[]>([
  ['type', ['flux']],
  ['header', [true]],
  ['delimiter', [',']],
  ['quoteChar', ['"']],
  ['commentPrefix', ['#']],
  ['dateTimeFormat', ['RFC3339', 'RFC3339Nano']],
]);

/** The syntax tree of a file without statements, as JSON. */
const EMPTY_FILE = new Map(Object.entries({ type: '"File"', imports: '[]', body: '[]' }));

export interface FluxRequest {
  readonly script: string;
  /** The annotations that the client requested, in its order. */
  readonly annotations: readonly Annotation[];
}

/** @throws NotSplittable */
export function readFluxRequest({ contentType, body }: QueryRequest): FluxRequest {
  const text = body?.toString() ?? '';
  if (contentType.startsWith('application/vnd.flux')) return { script: text, annotations: [] };
  if (!contentType.startsWith('application/json')) throw new NotSplittable('content-type');
  const { query, dialect = {}, ...others } = parseObject(text);
  if (typeof query !== 'string' || !isRecord(dialect)) throw new NotSplittable('query-not-understood');
  const { annotations = [], ...form } = dialect;
  const unusual = [others, form]
    .flatMap((part) => Object.entries(part))
    .find(([name, value]) => !USUAL.get(name)?.includes(value) && !isEmptyOption(name, value));
  if (unusual) throw new NotSplittable(`parameter-${unusual[0]}`);
  if (!areAnnotations(annotations)) throw new NotSplittable('parameter-annotations');
  return { script: query, annotations };
}

/** Clients send these members even if they declare nothing. */
function isEmptyOption(name: string, value: unknown): boolean {
  if (name !== 'extern' && name !== 'params') return false;
  if (!isRecord(value)) return value === null;
  return Object.entries(value).every(
    ([member, content]) => name === 'extern' && EMPTY_FILE.get(member) === JSON.stringify(content),
  );
}

/** The same request with another script. */
export function fluxSubQuery({ path, search }: QueryRequest, query: string): SubQuery {
  return {
    path: search === '' ? path : `${path}?${search}`,
    contentType: 'application/json',
    body: Buffer.from(JSON.stringify({ query, type: 'flux', dialect: { annotations: ANNOTATIONS } })),
  };
}

function areAnnotations(value: unknown): value is readonly Annotation[] {
  return Array.isArray(value) && ANNOTATIONS.filter((known) => value.includes(known)).length === value.length;
}

function parseObject(text: string): Readonly<Record<string, unknown>> {
  try {
    const value: unknown = JSON.parse(text);
    return isRecord(value) ? value : {};
  } catch {
    return {};
  }
}
