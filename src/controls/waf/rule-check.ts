/** Selects the rules that the gateway and `validate` compile with libmodsecurity in order to report errors. */
import { existsSync } from 'node:fs';

import { revealed } from '../../shared/util/revealed.js';
import type { Waf } from './config.js';
import { IMAGE_RULE_SET, type InspectorFiles, type RuleSource, withoutPolicy } from './inspector/protocol.js';
import { ruleSourceOf } from './policy-rules.js';

const SOURCES = new WeakMap<Waf, RuleSource>();

/** Settings always give valid rules, so all firewalls without rules of their own share one check. */
export function sourceToCheck(firewall: Waf): RuleSource {
  if (!firewall.rules) return withoutPolicy(firewall.coreRuleSet);
  const source = SOURCES.get(firewall) ?? ruleSourceOf({ ...revealed(firewall), failOpen: false });
  SOURCES.set(firewall, source);
  return source;
}

/** Whether the operator has mounted a rule set or built the image with one. */
export function hasOwnRuleSet({ ruleSet }: InspectorFiles): boolean {
  return ruleSet !== undefined || existsSync(`${IMAGE_RULE_SET}/rules`);
}

/** Undefined unless the library is older than 3.0.12. */
export function libraryWarning(version: string): string | undefined {
  const isBefore = (other: string): boolean => version.localeCompare(other, 'en', { numeric: true }) < 0;
  if (!isBefore('3.0.12')) return undefined;
  const limit = isBefore('3.0.10') ? ", and passes a request when a pattern reaches PCRE's match limit" : '';
  return `ModSecurity ${version} misreads paths with %3F (CVE-2024-1019)${limit}. Use the image, or Debian 13.`;
}
