/** Packs the rules of one Ingress or IngressRoute into HTTPRoutes. The matches decide precedence, so any split is safe. */

import { GATEWAY_GROUP } from '../../../../control-plane/apis/groups.js';
import { chunksOf } from '../../../../shared/util/collections/collections.js';
import { copyName } from '../../attachments.js';
import { describe, type Fields, type NamespacedObject, type Workspace } from '../../conversion.js';
import type { ConvertedRule } from '../../convert-rule.js';
import { addRulePolicies } from '../../rule-policies.js';
import { isIngress } from '../references.js';
import type { HostRule } from './http-rules.js';

export interface ListenerRule extends HostRule {
  /** The `parentRefs` entry for the rule's listener. */
  readonly parent: Fields;
}

interface PackedRoute {
  readonly parentRefs: readonly Fields[];
  readonly hostnames: readonly string[];
  readonly rules: readonly ConvertedRule[];
}

const MAX_RULES = 16;
const MAX_HOSTNAMES = 16;

export function addHttpRoutes(
  source: NamespacedObject,
  all: readonly ListenerRule[],
  workspace: Workspace,
): void {
  const { namespace, labels } = source.metadata;
  // An Ingress and an IngressRoute often have the same name.
  const wanted = copyName(source).replace(/-trickster$/, isIngress(source) ? '-ingress$&' : '$&');
  for (const { parentRefs, hostnames, rules } of pack(all)) {
    const name = workspace.freeName('HTTPRoute', namespace, wanted);
    const metadata = { name, namespace, ...(isIngress(source) && labels && { labels }) };
    const head = { apiVersion: `${GATEWAY_GROUP}/v1`, kind: 'HTTPRoute', metadata };
    workspace.add({
      ...head,
      spec: {
        parentRefs,
        hostnames: hostnames.includes('') ? undefined : hostnames,
        rules: addRulePolicies(rules, head, workspace),
      },
    });
    workspace.sourceByRouteName.set(describe(head), describe(source));
  }
}

/** Joins the listeners on which a hostname has the same rules, and then the hostnames that are alike. */
function pack(all: readonly ListenerRule[]): readonly PackedRoute[] {
  const ofHosts = [...Map.groupBy(all, ({ hostname }) => hostname)].flatMap(([hostname, ofHost]) => {
    const tables = [...Map.groupBy(ofHost, ({ parent }) => JSON.stringify(parent)).values()].map((rules) => ({
      parent: rules[0]?.parent ?? {},
      rules: rules.map(({ converted }) => converted),
    }));
    return [...Map.groupBy(tables, ({ rules }) => JSON.stringify(rules)).values()].map((alike) => ({
      hostname,
      parentRefs: alike.map(({ parent }) => parent),
      rules: alike[0]?.rules ?? [],
    }));
  });
  const groups = Map.groupBy(ofHosts, ({ hostname, ...rest }) => JSON.stringify([hostname === '', rest]));
  return [...groups.values()]
    .flatMap((group) => chunksOf(group, MAX_HOSTNAMES))
    .flatMap((some) =>
      chunksOf(some[0]?.rules ?? [], MAX_RULES).map((rules) => ({
        parentRefs: some[0]?.parentRefs ?? [],
        hostnames: some.map(({ hostname }) => hostname),
        rules,
      })),
    );
}
