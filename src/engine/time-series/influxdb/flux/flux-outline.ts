/** What can be said about any Flux request, also one that cannot be split: its range, and whether it only reads. */
import { isRecord } from '../../../../shared/util/is-record.js';
import type { WholeQuery } from '../../provider.js';
import { exactKey, type QueryRequest } from '../../query/database-request.js';
import { largestSize, type QuerySize, sizeBetween, UNKNOWN_SIZE } from '../../query/query-size.js';
import { dateMs } from '../../syntax/condition-range.js';
import { nanosecondsOf } from '../influxql-tokens.js';

/** Returns the script, and the JSON of the statements that precede it. */
function scriptOf({ contentType, body }: QueryRequest): { readonly script: string; readonly extern: string } {
  const text = body?.toString() ?? '';
  if (contentType.startsWith('application/vnd.flux')) return { script: text, extern: '' };
  const parsed: unknown = JSON.parse(text);
  const { query, extern = '' } = isRecord(parsed) ? parsed : {};
  return { script: typeof query === 'string' ? query : '', extern: JSON.stringify(extern) };
}

const RANGE = /\brange\s{0,32}\(((?:[^()]|\([^()]{0,64}\)){0,256})\)/g;
const ARGUMENT = /\b(start|stop|every)\s{0,32}:\s{0,32}(now\(\)|[^\s,)]{1,64})/g;
const WRITE = /\b(?:to|wideTo)\s{0,32}\(\s{0,32}\w{1,32}\s{0,32}:/;
const DAY_MS = 86_400_000;

export function sizeOfFlux(request: QueryRequest): QuerySize | undefined {
  const script = scriptOf(request).script.replaceAll(/^[ \t]*\/\/.*/gm, '');
  if (WRITE.test(script)) return undefined;
  const stepMs = durationMs(argumentOf(script, 'every') ?? '');
  const sizes = [...script.matchAll(RANGE)].map(([, text = '']) => {
    const [fromMs, toMs] = [argumentOf(text, 'start') ?? '', argumentOf(text, 'stop') ?? 'now()'].map(
      (moment) => momentMs(moment, request.requestedAtMs),
    );
    return sizeBetween(fromMs, toMs, stepMs);
  });
  return sizes.length > 0 ? largestSize(sizes) : UNKNOWN_SIZE;
}

function argumentOf(text: string, name: string): string | undefined {
  return [...text.matchAll(ARGUMENT)].find(([, given]) => given === name)?.[2];
}

function momentMs(text: string, nowMs: number): number | undefined {
  if (text === 'now()') return nowMs;
  if (/^\d+$/.test(text)) return Number(text) * 1000;
  return dateMs(text) ?? nowMs + (text.startsWith('-') ? -durationMs(text.slice(1)) : durationMs(text));
}

/** NaN if the text is no duration. */
function durationMs(text: string): number {
  const [matched, years = 0, months = 0, rest = ''] =
    /^(?=\d)(?:(\d+)y)?(?:(\d+)mo)?((?:\d+(?:ns|us|ms|[smhdw]))*)$/.exec(text) ?? [];
  if (matched === undefined) return NaN;
  return (
    (Number(years) * 365 + Number(months) * 30) * DAY_MS +
    Number(nanosecondsOf(rest.replaceAll('us', 'u'))) / 1e6
  );
}

/** Other packages can write or send requests. */
const PURE_IMPORT =
  /\bimport\s+"(?:array|date|dict|interpolate|join|math|regexp|strings|timezone|types|influxdata\/influxdb\/(?:schema|v1))"/g;

export function wholeFlux(request: QueryRequest): WholeQuery | undefined {
  const { script, extern } = scriptOf(request);
  // `to` is the only built-in function that writes, and it can be passed around by name.
  if (
    script === '' ||
    /\b(?:to|import|ImportDeclaration)\b|"imports":\[\{/.test(script.replace(PURE_IMPORT, '') + extern)
  )
    return undefined;
  return { key: exactKey(request), text: script, isWhole: (body) => !body.includes(',error,reference') };
}
