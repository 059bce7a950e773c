/** Which guards of a rule apply to the requests of another rule with a similar path. */
import { perObject } from '../util/lazy.js';
import { modifiedHeaders } from './http-filter.js';
import type { HttpRule } from './http.js';
import { mergeGuards, pathsOf } from './merge-guards.js';
import {
  authenticates,
  isControl,
  isPolicyRewrite,
  isTricksterFilter,
  restricts,
  type RuleControl,
  type RuleStep,
} from './request-order.js';

/**
 * Returns `rule` with those guards of `others` that can refuse a request, or undefined if they cannot apply.
 *
 * @param editedBy the headers that a control changes, or undefined if they are unknown.
 */
export function borrowGuards(
  rule: HttpRule,
  others: readonly HttpRule[],
  editedBy: (key: string) => readonly string[] | undefined,
): HttpRule | undefined {
  const refusesNothing = (step: RuleControl): boolean =>
    step.isDetecting === true || (isTricksterFilter(step) && editedBy(step.key)?.length === 0);
  const lenders = others.map((other) => without(other, refusesNothing));
  return mergeGuards(rule, lenders, editedBy);
}

/** The request headers that the modifiers and rewrites of `other` set or remove, except those of steps that `rule` has too. */
export function headersReplacedBy(
  other: HttpRule,
  rule: HttpRule,
  replacedBy: (key: string) => readonly string[] | undefined,
): readonly string[] {
  const names = pathsOf(other)
    .flat()
    .flatMap((step) => {
      if (step.type === 'request-headers') return modifiedHeaders({ ...step, add: [] });
      const isRewrite = step.type === 'control' && isPolicyRewrite(step);
      return isRewrite && rule.accessControls?.includes(step.key) !== true
        ? (replacedBy(step.key) ?? [])
        : [];
    });
  return [...new Set(names)].filter((name) => name !== 'host');
}

/** A rule as a regular expression takes it over: limits do not decide who may enter. */
export const withoutLimits = perObject((rule: HttpRule): HttpRule =>
  without(rule, ({ role, key }) => role === 'limit' || key.startsWith('body-limit/')),
);

/**
 * A rule as it applies in another case, or with a final slash. In ingress-nginx's classes, a redirect covers one spelling,
 * so a snippet that only redirects runs only beside a login, which may depend on its variables and headers.
 */
export const forOtherSpellings = perObject((rule: HttpRule): HttpRule => {
  const { steps = [], matchesDecodedPath } = rule;
  const onlyRedirects = (step: RuleStep): boolean => isControl(step) && step.onlyRedirects === true;
  if (matchesDecodedPath !== true || !steps.some(onlyRedirects)) return rule;
  if (!steps.some(authenticates)) return without(rule, onlyRedirects);
  return {
    ...rule,
    steps: steps.map((step) => (onlyRedirects(step) ? { ...step, ignoresRedirects: true } : step)),
  };
});

/** The keys of the snippets that redirect every request. */
export function redirectingSnippetsOf({ steps = [] }: HttpRule): readonly string[] {
  return steps.flatMap((step) => (isControl(step) && step.alwaysRedirects === true ? step.key : []));
}

/** Names each guard of a rule once. */
export const guardNamesOf = perObject((rule: HttpRule): readonly string[] => {
  const names = pathsOf(rule).flatMap((steps) =>
    steps.flatMap((step) => {
      if (step.type === 'control') return restricts(step) && step.isDetecting !== true ? step.key : [];
      return step.type === 'external-auth' ? JSON.stringify(step) : [];
    }),
  );
  const isClosed = rule.refusal !== undefined || rule.backends.length === 0;
  return [...new Set(isClosed ? [...names, 'closed'] : names)];
});

function without(rule: HttpRule, isOmitted: (step: RuleControl) => boolean): HttpRule {
  const { steps: all = [] } = rule;
  const steps = all.filter((step) => !isControl(step) || !isOmitted(step));
  return steps.length === all.length ? rule : { ...rule, steps };
}
