import type { WafMatch } from '../../../shared/ir/waf-finding.js';

/** The rules of the Core Rule Set that add up and report the scores of the others. */
const isEvaluation = (rule: number): boolean => [949, 959, 980].includes(Math.floor(rule / 1000));

/** A name that looks unusual is left out: a body of the wrong type is parsed as one long name, secrets included. */
const AGAINST = /' against variable `([A-Z_]+)(?:(:[\w.$[\]-]{1,64})' \(Value: )?/;
/** libinjection's message names no variable, and that of a chain names its last one. The rule set logs the field too. */
const WITHIN = / found within ([A-Z_]+)(?:(:[\w.$[\]-]{1,64}): )?/;

/**
 * Takes the rule and the field from a line of ModSecurity's log, and nothing else: the line quotes the request.
 *
 * A client can imitate the line's `[id "…"]` in a value before it or in the path after it. The real one is the last
 * before `serverAddress`, which is unpredictable.
 */
export function readMatch(line: string, serverAddress: string): WafMatch | undefined {
  const end = line.indexOf(` [hostname "${serverAddress}"]`);
  const start = line.lastIndexOf(' [file "', end);
  if (end < 0 || start < 0) return undefined;
  const details = line.slice(start, end);
  const rule = Number(/ \[id "(\d+)"\]/.exec(details)?.[1]);
  const message = /\[msg "([^"]{0,200})/.exec(details)?.[1] ?? '';
  const field = isEvaluation(rule) ? undefined : fieldOf(line.slice(0, start), details);
  return { rule, message, ...(field !== undefined && { field }) };
}

function fieldOf(description: string, details: string): string | undefined {
  const against = AGAINST.exec(description);
  const isInternal = !against || /^(?:TX|MATCHED_VARS?(?:_NAMES?)?)$/.test(against[1] ?? '');
  const [, collection, name = ''] = (isInternal ? WITHIN.exec(details) : against) ?? [];
  return collection === undefined ? 'REQUEST' : collection + name;
}
