/**
 * Runs the filter or snippet of a rule with a similar path. If the script redirects that rule's spelling of the path to the
 * request's, as from `/docs` to `/docs/`, its redirects do not apply. They would loop, and the rule itself sends this client
 * there. A redirect to the request's URL is no proof by itself, because a client can provoke one to skip the later checks.
 */
import { decodedPath, foldCase, withSlashToggled } from '../../../shared/formats/http/path-readings.js';
import type { HttpRule, PathMatch } from '../../../shared/ir/http.js';
import {
  isRedirect,
  withoutRedirects,
  withoutUnconditionalRedirects,
} from '../../../shared/ir/snippet-redirects.js';
import { perObject } from '../../../shared/util/lazy.js';
import { overriding } from '../../../shared/util/overriding.js';
import type { PipelineExchange, RequestStep, RuleEntry } from '../../pipeline/exchange/exchange.js';
import { hostnameOf, type ResponseHead } from '../../pipeline/exchange/message/heads.js';
import { partsOf } from '../../pipeline/exchange/steps/request-edits.js';
import { CONTINUE, type StepOutcome } from '../../pipeline/exchange/steps/step-outcome.js';
import { isExpression } from '../../pipeline/routing/names-path.js';
import { compilePattern } from '../../pipeline/routing/pattern.js';
import { BorrowedRun } from './borrowed-run.js';

/** The rule that a script belongs to. */
export interface Lender {
  readonly rule: HttpRule;
  readonly backends: RuleEntry['backends'];
}

/** A filter cannot continue after its response, so a skipped redirect ends it. Its header changes count as usual. */
export function runBorrowedFilter(
  exchange: PipelineExchange,
  filter: RequestStep,
  lender: Lender,
): StepOutcome {
  const run: RequestStep['run'] = (view) => {
    const skipped: ResponseHead[] = [];
    const sendResponse: PipelineExchange['sendResponse'] = (head, ...rest) => {
      if (isRedirect(head.status) && sendsClientHere(exchange, filter, lender)) skipped.push(head);
      else view.sendResponse(head, ...rest);
    };
    const outcome = filter.run(overriding(view, { sendResponse }));
    return skipped.length > 0 ? CONTINUE : outcome;
  };
  return BorrowedRun.of(exchange).runScript({ run }, { backends: lender.backends });
}

/** A snippet runs without the redirects that do not apply, so its other statements and its access restrictions do. */
export function runBorrowedSnippet(
  exchange: PipelineExchange,
  snippet: RequestStep,
  lender: Lender,
): StepOutcome {
  const run = BorrowedRun.of(exchange);
  if (sendsClientHere(exchange, snippet, lender))
    return run.runScript(snippet, { borrowedPartOf: withoutRedirects });
  // As in nginx, a redirect that every client gets moves only its own spelling.
  const { rule } = lender;
  const [path] = partsOf(exchange.originalPath);
  const followsNginx = rule.matchesDecodedPath === true && ownSpellingsOf(rule, path).length > 0;
  return run.runScript(snippet, { borrowedPartOf: followsNginx ? withoutUnconditionalRedirects : undefined });
}

/**
 * The redirect may keep the query or drop it. The script gets no query or header that contains the request's path, because
 * one that refuses a client by sending it back to its `Referer` would let that client choose the target.
 */
function sendsClientHere(
  exchange: PipelineExchange,
  script: RequestStep,
  { rule, backends }: Lender,
): boolean {
  const run = BorrowedRun.of(exchange);
  const [path, query] = partsOf(exchange.originalPath);
  const hasPath = (text: string): boolean => decodedPath(text).includes(decodedPath(path));
  const isRedirected = (spelling: string, search: string): boolean => {
    const request = Object.assign(run.copy(), { path: spelling + search });
    request.fields.toList().forEach((name, value) => {
      if (hasPath(value)) request.fields.remove(name);
    });
    const response = run.responseTo(request, script, backends);
    return response !== undefined && movesTo(path + search, response, exchange);
  };
  return ownSpellingsOf(rule, path).some(
    (spelling) =>
      isRedirected(spelling, '') || (query !== '' && !hasPath(query) && isRedirected(spelling, query)),
  );
}

/** A redirect that sets a cookie, or turns a request into a `GET` for this once, may be how a script refuses it. */
function movesTo(
  target: string,
  { status, fields }: ResponseHead,
  { client, request }: PipelineExchange,
): boolean {
  if (!isRedirect(status) || fields.has('set-cookie')) return false;
  if ((status === 302 || status === 303) && !['GET', 'HEAD'].includes(request.method)) return false;
  // A snippet's redirect has no port.
  const origins = [
    '',
    ...[client.authority, hostnameOf(client.authority)].map((one) => `${client.scheme}://${one}`),
  ];
  return origins.some((origin) => fields.get('location') === origin + target);
}

/** The paths of `rule` that differ from the request's only in case or a final slash. */
function ownSpellingsOf({ matches }: HttpRule, path: string): readonly string[] {
  const folded = [path, withSlashToggled(path)].map(foldCase);
  return matches
    .flatMap((match) => spellingIn(match.path, path) ?? [])
    .filter((spelling) => spelling !== path && folded.includes(foldCase(spelling)));
}

const patternOf = perObject(({ value }: PathMatch) => compilePattern(value));

function spellingIn(match: PathMatch, path: string): string | undefined {
  if (match.type === 'exact') return match.value;
  if (!isExpression(match)) return match.value + path.slice(match.value.length);
  return [path, foldCase(path)]
    .flatMap((one) => [one, withSlashToggled(one)])
    .find((one) => patternOf(match).test(one));
}
