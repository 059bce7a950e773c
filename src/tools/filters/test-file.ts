/** Reads a file of test cases for a filter, and the filter that it names. */
import { readFileSync } from 'node:fs';
import path from 'node:path';

import { type Static, type TProperties, Type } from '@sinclair/typebox';
import { Value } from '@sinclair/typebox/value';

import { parseDocuments } from '../../control-plane/files/parse-document.js';
import { MAX_FILTER_SOURCE_LENGTH } from '../../control-plane/apis/policy/trickster-filter.js';
import { decodeText } from '../../control-plane/files/decode-text.js';
import { formatProblem } from '../../control-plane/files/file-problem.js';
import { readFiles } from '../../control-plane/files/read-files.js';
import type { FilterProgram } from '../../shared/ir/filter-program.js';

const strict = <P extends TProperties>(properties: P) =>
  Type.Partial(Type.Object(properties, { additionalProperties: false }), { additionalProperties: false });
const text = Type.String();
const texts = Type.Record(text, text);
/** Null means that the header is absent. */
const expectedHeaders = Type.Record(text, Type.Union([text, Type.Null()]));
const status = Type.Integer({ minimum: 200, maximum: 599 });

const TestCaseSchema = Type.Object(
  {
    name: text,
    request: Type.Optional(
      strict({ method: text, url: text, headers: texts, client: text, user: text, claims: texts }),
    ),
    backendResponse: Type.Optional(strict({ status, headers: texts })),
    expect: strict({
      status,
      headers: expectedHeaders,
      body: text,
      forwarded: Type.Boolean(),
      url: text,
      requestHeaders: expectedHeaders,
      backend: Type.Union([text, Type.Null()]),
      cacheKey: Type.Array(text),
      cacheUrl: Type.Union([text, Type.Null()]),
      bypass: Type.Boolean(),
      ttl: Type.Union([Type.Integer(), Type.Null()]),
      tags: Type.Array(text),
      error: text,
    }),
  },
  { additionalProperties: false },
);
export type TestCase = Static<typeof TestCaseSchema>;

const TestFileSchema = Type.Object(
  {
    filter: text,
    parameters: Type.Optional(texts),
    secrets: Type.Optional(texts),
    backends: Type.Optional(Type.Array(text)),
    cases: Type.Array(TestCaseSchema, { minItems: 1 }),
  },
  { additionalProperties: false },
);

export interface TestFile {
  /** The file of the filter. */
  readonly origin: string;
  readonly program: FilterProgram;
  readonly backends: readonly string[];
  readonly cases: readonly TestCase[];
}

/** Throws an error that names the field or the file at fault. */
export function readTestFile(file: string): TestFile {
  const { filter, parameters, secrets = {}, backends = [], cases } = readContent(file);
  const origin = path.isAbsolute(filter) ? filter : path.join(path.dirname(file), filter);
  const source = /\.ya?ml$/.test(origin)
    ? readManifest(origin)
    : { code: readFileSync(origin, 'utf8'), parameters: {} };
  if (source.code.length > MAX_FILTER_SOURCE_LENGTH)
    throw new Error(`${origin}: the source is longer than ${MAX_FILTER_SOURCE_LENGTH} characters`);
  const program = { code: source.code, parameters: { ...source.parameters, ...parameters }, secrets };
  return { origin, program, backends, cases };
}

function readContent(file: string): Static<typeof TestFileSchema> {
  const [document, second] = parseDocuments(decodeText(readFileSync(file)));
  const [error] = document?.errors ?? [];
  if (error) throw new Error(`line ${error.line}: ${error.message}`);
  if (second) throw new Error(`line ${second.lineOf('')}: only one YAML document is allowed`);
  const content = document?.value;
  if (!Value.Check(TestFileSchema, content)) {
    const { path: pointer = '', message = '' } = Value.Errors(TestFileSchema, content).First() ?? {};
    const field = pointer
      .replaceAll(/\/(\d+)/g, '[$1]')
      .replaceAll('/', '.')
      .slice(1);
    // eslint-disable-next-line no-restricted-syntax -- The message is TypeBox's.
    const problem = message.replace('Expected union value', 'Expected a string or null; quote numbers');
    throw new Error(`${field === '' ? 'the file' : field}: ${problem}`);
  }
  return content;
}

function readManifest(file: string): Omit<FilterProgram, 'secrets'> {
  const { cluster, problems } = readFiles([file]);
  const error = problems.find(({ severity }) => severity === 'error');
  if (error) throw new Error(formatProblem(error));
  const [filter, ...others] = cluster.TricksterFilter.values();
  if (!filter || others.length > 0) throw new Error(`${file} must contain exactly one TricksterFilter`);
  const { source, sourceFrom: { name = '', key = '' } = {}, parameters = {} } = filter.spec;
  const code = source ?? cluster.ConfigMap.get(`${filter.metadata.namespace}/${name}`)?.data?.[key];
  if (code === undefined)
    throw new Error(`${file} has neither spec.source nor the ConfigMap of spec.sourceFrom`);
  return { code, parameters };
}
