/** `trickster-gateway test-filter`: runs a filter on example requests, in the sandbox and with the safeguards of the gateway. */
import { tagsOf } from '../../engine/cache/semantics/response-tags.js';
import { FieldList, type Fields } from '../../engine/pipeline/exchange/message/fields.js';
import { PlainRequestHead } from '../../engine/pipeline/exchange/message/heads.js';
import { toFieldValue } from '../../engine/pipeline/filters/literal.js';
import {
  FilterCall,
  type FilterResponse,
  type FilterSubject,
  nameOfBackend,
} from '../../engine/scripting/sandbox/filter-call.js';
import { FilterCompiler } from '../../engine/scripting/sandbox/filter-compiler.js';
import { Sandbox } from '../../engine/scripting/sandbox/sandbox.js';
import type { FilterHook } from '../../shared/ir/filter-program.js';
import { messageOf } from '../../shared/util/errors.js';
import { readTestFile, type TestCase } from './test-file.js';
import type { UpstreamTarget } from '../../engine/pipeline/exchange/backend/upstream.js';
import { FILTER_EFFECTS } from '../../engine/pipeline/exchange/steps/step-slots.js';

const TAG_FIELD = 'cache-tag';
const DEFAULT_ORIGIN = 'https://example.com';
const COMPILER = new FilterCompiler();

/** What has happened to a request, in the terms of `expect`. */
type Outcome = Omit<TestCase['expect'], 'headers' | 'requestHeaders'> & {
  readonly headers?: Fields;
  readonly requestHeaders?: Fields;
};

class CallFailed extends Error {}

export function runFilterTests(files: readonly string[]): {
  readonly text: string;
  readonly isPassed: boolean;
} {
  const lines: string[] = [];
  const results = files.flatMap((file) => {
    try {
      return runFile(file, lines);
    } catch (error) {
      lines.push(`FAIL ${file}: ${messageOf(error)}`);
      return [false];
    }
  });
  const failed = results.filter((isPassed) => !isPassed).length;
  lines.push(`${results.length - failed} passed, ${failed} failed`);
  return { text: `${lines.join('\n')}\n`, isPassed: failed === 0 };
}

function runFile(file: string, lines: string[]): readonly boolean[] {
  const { origin, program, backends, cases } = readTestFile(file);
  const compiled = COMPILER.compile(program, file);
  if ('problem' in compiled) throw new Error(`${origin}: ${compiled.problem}`);
  return cases.map((one) => {
    const logged: string[] = [];
    // Each case gets a new interpreter, because nothing is promised to last between calls.
    const sandbox = new Sandbox({ ...program, code: compiled.code }, (_level, text) =>
      logged.push(`log: ${text}`),
    );
    const problems = differences(one.expect, runCase(one, sandbox, { hooks: compiled.hooks, backends }));
    lines.push(`${problems.length === 0 ? 'ok  ' : 'FAIL'} ${file}: ${one.name}`);
    lines.push(...[...problems, ...logged.slice(0, 20)].map((line) => `       ${line}`));
    return problems.length === 0;
  });
}

function runCase(
  { request = {}, backendResponse }: TestCase,
  sandbox: Sandbox,
  { hooks, backends }: { readonly hooks: readonly FilterHook[]; readonly backends: readonly string[] },
): Outcome {
  const subject = subjectOf(request, backends);
  const run = (hook: FilterHook, given?: FilterResponse): FilterCall => {
    const call = new FilterCall(hook, subject, given, TAG_FIELD);
    const failure = hooks.includes(hook) ? sandbox.run(hook, call, subject) : undefined;
    if (failure) throw new CallFailed(failure.message);
    call.finish();
    return call;
  };
  try {
    const { response: own, body, keyParts = [], keyUrl = null } = run('onRequest');
    const response = own ?? responseOf(backendResponse);
    if (!own) run('onBackendResponse', response);
    const stored = { ttl: ttlOf(response.fields), tags: tagsOf(response.fields, [TAG_FIELD]).map(decoded) };
    run('onResponse', response);
    const { backend, cache } = FILTER_EFFECTS.get(subject) ?? {};
    return {
      ...stored,
      status: response.status,
      headers: response.fields,
      body: decoded(body),
      forwarded: !own,
      url: subject.request.path,
      requestHeaders: subject.request.fields,
      backend: (backend && nameOfBackend(backend)) ?? null,
      cacheKey: keyParts.map(decoded),
      cacheUrl: keyUrl,
      bypass: cache?.bypass !== undefined,
    };
  } catch (error) {
    if (error instanceof CallFailed) return { error: error.message };
    throw error;
  }
}

function responseOf({ status = 200, headers }: TestCase['backendResponse'] = {}): FilterResponse {
  return { status, fields: fieldsOf(headers) };
}

function subjectOf(request: NonNullable<TestCase['request']>, backends: readonly string[]): FilterSubject {
  const { method = 'GET', url = '/', headers, client = '192.0.2.1', user, claims } = request;
  const { protocol, host: authority, pathname, search } = new URL(url, DEFAULT_ORIGIN);
  const scheme = protocol === 'http:' ? 'http' : 'https';
  const claim = (name: string): string | undefined => new Map(Object.entries(claims ?? {})).get(name);
  return {
    request: new PlainRequestHead({
      method,
      scheme,
      authority,
      path: pathname + search,
      fields: fieldsOf(headers),
    }),
    originalPath: pathname + search,
    client: { address: client, scheme, authority },
    caller:
      (user ?? claims) === undefined
        ? undefined
        : { user: user ?? '', principal: user ?? '', identity: [], claim },
    rule: {
      backends: { entries: backends.map((name) => ({ ...NO_BACKEND, upstream: upstreamNamed(name) })) },
    },
    backend: undefined,
    slots: undefined,
    cpuMs: 0,
  };
}

const NO_BACKEND = { weight: 1, refusal: undefined, policy: undefined, requestSteps: [], responseSteps: [] };

function upstreamNamed(name: string): UpstreamTarget {
  return {
    key: `Service/test/${name}/80`,
    choose: () => ({ cause: 'no-endpoint', status: 503, reason: 'a test has no backend' }),
  };
}

function fieldsOf(headers: Readonly<Record<string, string>> = {}): FieldList {
  return new FieldList(
    Object.entries(headers).flatMap(([name, value]) => [name.toLowerCase(), toFieldValue(value)]),
  );
}

function decoded(bytes: string): string {
  return Buffer.from(bytes, 'latin1').toString();
}

/** Null if the filter has set no lifetime that takes effect. */
function ttlOf(fields: Fields): number | null {
  const control = fields.get('cdn-cache-control') ?? '';
  const seconds = control === 'no-store' ? '0' : /^max-age=(\d+)/.exec(control)?.[1];
  return seconds === undefined ? null : Number(seconds);
}

function differences(
  { error, headers, requestHeaders, ...plain }: TestCase['expect'],
  outcome: Outcome,
): readonly string[] {
  if (outcome.error !== undefined)
    return error !== undefined && outcome.error.includes(error)
      ? []
      : [`the filter failed: ${outcome.error}`];
  const ofHeaders = (
    field: 'headers' | 'requestHeaders',
    expected: typeof headers = {},
  ): (readonly [string, unknown, unknown])[] =>
    Object.entries(expected).map(([name, value]) => {
      const values = outcome[field]?.getAll(name.toLowerCase()) ?? [];
      return [`${field}.${name}`, value, values.length === 0 ? null : decoded(values.join(', '))];
    });
  const actual = new Map<string, unknown>(Object.entries(outcome));
  return [
    ['error', error ?? null, null] as const,
    ...Object.entries(plain).map(([field, value]) => [field, value, actual.get(field)] as const),
    ...ofHeaders('headers', headers),
    ...ofHeaders('requestHeaders', requestHeaders),
  ].flatMap(([field, expected, got]) => {
    const wanted = JSON.stringify(expected);
    const found = JSON.stringify(got);
    return wanted === found ? [] : [`${field}: expected ${wanted}, got ${found}`];
  });
}
