import type { GrpcMethodMatch } from '../../apis/gateway/grpc-route.js';
import type { HttpPathMatch, HttpRouteMatch } from '../../apis/gateway/http-route.js';
import { isUnsupported, writtenValue } from '../../apis/unsupported-value.js';
import type { RuleFault } from './http-rule.js';
import type { Libraries } from '../libraries.js';

/** A part of a match that holds a value and says how it is compared. */
interface CheckedPattern {
  readonly type: string;
  readonly name: string;
  readonly value: string;
}

/** The first unsupported part of a match. */
export function findHttpMatchFault(
  match: HttpRouteMatch,
  field: string,
  libraries: Libraries,
): RuleFault | undefined {
  const problem =
    typeProblem('method', match.method) ??
    pathProblem(match.path, libraries) ??
    valuesProblem('headers', match.headers ?? [], libraries) ??
    valuesProblem('queryParams', match.queryParams ?? [], libraries);
  return problem === undefined ? undefined : { reason: 'UnsupportedValue', cause: `${field}.${problem}` };
}

export function findGrpcMatchFault(
  match: { readonly method?: GrpcMethodMatch; readonly headers?: readonly CheckedPattern[] },
  field: string,
  libraries: Libraries,
): RuleFault | undefined {
  const problem =
    methodProblem(match.method, libraries) ?? valuesProblem('headers', match.headers ?? [], libraries);
  return problem === undefined ? undefined : { reason: 'UnsupportedValue', cause: `${field}.${problem}` };
}

/** A constant of a newer version of the API. */
function typeProblem(field: string, value: string | undefined): string | undefined {
  return isUnsupported(value) ? `${field}: "${writtenValue(value)}" is not supported` : undefined;
}

function pathProblem(path: HttpPathMatch, libraries: Libraries): string | undefined {
  const unknown = typeProblem('path.type', path.type);
  if (unknown !== undefined) return unknown;
  if (path.type === 'RegularExpression') return regexProblem('path', path.value, libraries);
  return path.value.startsWith('/') ? undefined : `path: "${path.value}" does not start with /`;
}

function methodProblem(method: GrpcMethodMatch | undefined, libraries: Libraries): string | undefined {
  if (method?.type !== 'RegularExpression') return typeProblem('method.type', method?.type);
  return (
    (method.service === undefined ? undefined : regexProblem('method.service', method.service, libraries)) ??
    (method.method === undefined ? undefined : regexProblem('method.method', method.method, libraries))
  );
}

function valuesProblem(
  field: string,
  patterns: readonly CheckedPattern[],
  libraries: Libraries,
): string | undefined {
  for (const { type, name, value } of patterns) {
    const problem =
      type === 'RegularExpression'
        ? valuePatternProblem(`${field}[${name}]`, value, libraries)
        : (typeProblem(`${field}[${name}].type`, type) ??
          (value === '' ? `${field}[${name}] has no value` : undefined));
    if (problem !== undefined) return problem;
  }
  return undefined;
}

/** Quotes neither the pattern nor the parser's message, which repeats it: the value of a header may be a credential. */
function valuePatternProblem(field: string, pattern: string, libraries: Libraries): string | undefined {
  if (libraries.regexProblem(pattern) === undefined) return undefined;
  return `${field} ${libraries.regexSizeProblem(pattern) ?? 'is not a valid RE2 expression'}`;
}

function regexProblem(field: string, pattern: string, libraries: Libraries): string | undefined {
  const tooLarge = libraries.regexSizeProblem(pattern);
  if (tooLarge !== undefined) return `${field}: "${pattern}" ${tooLarge}`;
  const problem = libraries.regexProblem(pattern);
  return problem === undefined
    ? undefined
    : `${field}: "${pattern}" is not a valid RE2 expression (${problem})`;
}
