/** Names the rules whose steps ran in another order before 0.5.0. They are notes, because such a rule may well be right. */
import { type FileProblem, problemNameOf } from '../../control-plane/files/file-problem.js';
import type { FilesState } from '../../control-plane/files/files-state.js';
import { lineOf } from '../../control-plane/files/tracked-object.js';
import { titleOf } from '../../controls/definitions.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import {
  isControl,
  isRequestModifier,
  isTricksterFilter,
  type RuleStep,
  stepsOf,
} from '../../shared/ir/request-order.js';
import { routeId } from '../../operations/diagnostics/object-ids.js';
import { stepTitles } from '../../operations/diagnostics/step-titles.js';

export function reorderedRules(
  { objects }: FilesState,
  { routes, accessControls }: ProxyConfiguration,
): readonly FileProblem[] {
  const titles = new Map(accessControls.map((control) => [control.key, titleOf(control)] as const));
  const notes = new Map<string, FileProblem>();
  for (const { key, rules } of routes) {
    const id = routeId(key);
    const tracked = objects.get(id);
    if (!tracked) continue;
    const { found, object } = tracked;
    const lists = rules.flatMap((rule) =>
      [rule, ...rule.backends].map((part) => [rule.index, stepsOf(part)] as const),
    );
    for (const [index, steps] of lists.filter(([, list]) => isReordered(list))) {
      const path = object.kind === 'Ingress' ? 'spec' : `spec.rules[${index}]`;
      const message = `runs its steps in another order than before 0.5.0: ${stepTitles(steps, titles).join(' → ')}${adviceOn(steps)}${mirrorsRewrite(steps) ? '. The mirror now gets the rewritten URL' : ''}`;
      const location = { file: found.file, line: lineOf(found, path), object: problemNameOf(object), path };
      notes.set([id, path, message].join(), { severity: 'note', ...location, message });
    }
  }
  return [...notes.values()];
}

function isReordered(steps: readonly RuleStep[]): boolean {
  if (steps.some((step) => isControl(step) && step.phase)) return false;
  if (steps.some((step) => isControl(step) && step.isAdvanced === true && step.role !== 'limit')) return true;
  if (mirrorsRewrite(steps)) return true;
  const ranks = steps.flatMap((step) => formerRankOf(step) ?? []);
  return ranks.some((rank, index) => rank < (ranks[index - 1] ?? 0));
}

function mirrorsRewrite(steps: readonly RuleStep[]): boolean {
  return steps.some(({ type }) => type === 'mirror') && steps.some(({ type }) => type === 'rewrite');
}

function formerRankOf(step: RuleStep): number | undefined {
  if (step.type === 'external-auth') return 0;
  if (isTricksterFilter(step)) return 1;
  return isRequestModifier(step) ? 2 : undefined;
}

function adviceOn(steps: readonly RuleStep[]): string {
  return steps.some((step) => isControl(step) && step.precheck === 'verdict')
    ? ". This can open access: the responses of a precheck skip authentication services, and less trusted guards cannot deny or clear a value that a precheck deletes, even if the filter passes it on under another name. Move such a check to the filter's policy"
    : '';
}
