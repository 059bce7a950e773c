/** The rules in detect mode as policies have them, also those that do not apply. */
import { isImplied } from '../../control-plane/apis/ingress/implied-names.js';
import { keyOf } from '../../control-plane/apis/meta.js';
import { detectingRules } from '../../control-plane/apis/policy/traffic/skipped-rules.js';
import { plannedProblems } from '../../control-plane/planning/planned-problems.js';
import type { ObjectRef } from '../../control-plane/apis/object-ref.js';
import type { ControlOrigin } from '../../shared/ir/denials.js';
import type { Setting } from '../management/api/routes.js';
import type { PlannedObjects } from './object-problems.js';
import { policySettings } from './settings.js';

export interface WrittenDetection extends ControlOrigin {
  readonly settings: readonly Setting[];
  /** Of the rule itself. */
  readonly problems: readonly string[];
  /** Of the rest of its policy. */
  readonly otherProblems: readonly string[];
}

const isPolicy = ({ object }: { readonly object: ObjectRef }): boolean =>
  object.kind === 'TricksterTrafficPolicy';

export function writtenDetections({
  cluster,
  statuses,
  events,
}: PlannedObjects): readonly WrittenDetection[] {
  const problemsByPolicy = Map.groupBy(
    plannedProblems(statuses.filter(isPolicy), events.filter(isPolicy)),
    ({ object }) => `${object.namespace}/${object.name}`,
  );
  return [...cluster.TricksterTrafficPolicy.values()]
    .filter(({ metadata }) => !isImplied(metadata))
    .flatMap((policy) =>
      [...new Set(detectingRules(policy).flatMap(controlOf))].map((control) => {
        const { own = [], other = [] } = Object.groupBy(
          problemsByPolicy.get(keyOf(policy)) ?? [],
          ({ field }) => (field.startsWith(`spec.${control}`) ? 'own' : 'other'),
        );
        const [problems = [], otherProblems = []] = [own, other].map((some) =>
          some.map(({ location, cause }) => location + cause),
        );
        return {
          policy: keyOf(policy),
          control,
          settings: settingsOf(policy.spec, control),
          problems,
          otherProblems,
        };
      }),
    );
}

/** All entries of `denyHeaders` are one control. The firewall has reports of its own. */
function controlOf(path: string): readonly string[] {
  const control = path.slice('spec.'.length).replace(/^denyHeaders\[\d+\]/, 'denyHeaders');
  return control === 'waf' ? [] : [control];
}

function settingsOf(spec: object, control: string): readonly Setting[] {
  return policySettings(spec)
    .filter(({ name }) => name.startsWith(control) && name !== `${control}.mode`)
    .map(({ name, value }) => ({ name: name.replace(`${control}.`, ''), value }));
}
