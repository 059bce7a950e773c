/** Packs the rules of one IngressRoute into HTTPRoutes. Their order is in their matches, so they may be split freely. */

import { GATEWAY_GROUP } from '../../../../control-plane/apis/groups.js';
import { chunksOf } from '../../../../shared/util/collections/collections.js';
import { copyName } from '../../attachments.js';
import { describe, type NamespacedObject, type Workspace } from '../../conversion.js';
import type { ConvertedRule } from '../../convert-rule.js';
import { addRulePolicies } from '../../rule-policies.js';
import type { HostRule } from './http-rules.js';

export interface ListenerRule extends HostRule {
  readonly sectionName: string;
}

interface PackedRoute {
  readonly sections: readonly string[];
  readonly hostnames: readonly string[];
  readonly rules: readonly ConvertedRule[];
}

const MAX_RULES = 16;
const MAX_HOSTNAMES = 16;

/** Returns the new routes as `Kind namespace/name`. */
export function addHttpRoutes(
  source: NamespacedObject,
  all: readonly ListenerRule[],
  gateway: NamespacedObject,
  workspace: Workspace,
): readonly string[] {
  const { namespace } = source.metadata;
  return pack(all).map(({ sections, hostnames, rules }) => {
    const name = workspace.freeName('HTTPRoute', namespace, copyName(source));
    const head = { apiVersion: `${GATEWAY_GROUP}/v1`, kind: 'HTTPRoute', metadata: { name, namespace } };
    workspace.add({
      ...head,
      spec: {
        parentRefs: sections.map((sectionName) => ({ ...gateway.metadata, sectionName })),
        hostnames: hostnames.includes('') ? undefined : hostnames,
        rules: addRulePolicies(rules, head, workspace),
      },
    });
    return describe(head);
  });
}

/** Joins the listeners on which a hostname has the same rules, and then the hostnames that are alike. */
function pack(all: readonly ListenerRule[]): readonly PackedRoute[] {
  const ofHosts = [...Map.groupBy(all, ({ hostname }) => hostname)].flatMap(([hostname, own]) => {
    const tables = [...Map.groupBy(own, ({ sectionName }) => sectionName)].map(([section, rules]) => ({
      section,
      rules: rules.map(({ converted }) => converted),
    }));
    return [...Map.groupBy(tables, ({ rules }) => JSON.stringify(rules)).values()].map((alike) => ({
      hostname,
      sections: alike.map(({ section }) => section),
      rules: alike[0]?.rules ?? [],
    }));
  });
  const groups = Map.groupBy(ofHosts, ({ hostname, sections, rules }) =>
    JSON.stringify([hostname === '', sections, rules]),
  );
  return [...groups.values()]
    .flatMap((group) => chunksOf(group, MAX_HOSTNAMES))
    .flatMap((some) =>
      chunksOf(some[0]?.rules ?? [], MAX_RULES).map((rules) => ({
        sections: some[0]?.sections ?? [],
        hostnames: some.map(({ hostname }) => hostname),
        rules,
      })),
    );
}
