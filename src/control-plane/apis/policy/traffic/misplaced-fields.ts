/** Recognizes what a wrong indentation has moved into a rule of a traffic policy. */
import type { TSchema } from '@sinclair/typebox';

import { isRecord } from '../../../../shared/util/is-record.js';
import { nearest } from '../../../../shared/util/text/nearest.js';
import { propertyOf, type SchemaNode, valuesOf } from '../../validation/schema-node.js';
import { TricksterTrafficPolicySchema } from './trickster-traffic-policy.js';

type Rule = Readonly<Record<string, unknown>>;

const SPEC: TSchema = TricksterTrafficPolicySchema.properties.spec;
const FIELD_NAMES = new Set(fieldNamesOf(SPEC).map((name) => name.toLowerCase()));
/** A line that starts with a YAML key. After a backslash, it continues a firewall rule, as in `phase: 1`. */
const KEY_LINE = /(?<!\\\n)^[ \t]*["']?(\w+)["']?[ \t]*:(?=\s|$)/gm;
/** After `>`, YAML joins the lines, so a field in flow style follows the text. */
const FOLDED_KEY = /(?:^| )["']?(\w+)["']?: +[{[&*]/g;

/** Whether the rule has a key that belongs elsewhere in a policy, such as a login, a part of one, or the next list entry. */
export function hasMisplacedField(field: string, rule: Rule): boolean {
  return isMisplaced(rule, ruleSchemaOf(field));
}

/** The rule with each misspelled key also under the name that it resembles. */
export function withIntendedKeys(field: string, rule: Rule): Rule {
  const known = Object.keys(ruleSchemaOf(field)?.properties ?? {});
  const intended = Object.entries(rule).map(([key, value]) => [nearest(key, known) ?? key, value] as const);
  return { ...Object.fromEntries(intended), ...rule };
}

function ruleSchemaOf(field: string): SchemaNode | undefined {
  const node = propertyOf(SPEC, field);
  return node?.items ?? node;
}

/** No rule has a list of lists, and the value of an unknown key has no schema, so the depth is bounded. */
function isMisplaced(value: unknown, node: SchemaNode | undefined): boolean {
  if (typeof value === 'string') return hasSwallowedField(value);
  if (Array.isArray(value))
    return value.some((item) => Array.isArray(item) || isMisplaced(item, node?.items ?? node));
  if (!isRecord(value)) return false;
  if (!node) return true;
  const ownNames = Object.keys(node.properties ?? {});
  return Object.entries(value).some(([key, inner]) => {
    const own = nearest(key, ownNames);
    if (own !== undefined) return isMisplaced(inner, propertyOf(node, own));
    return FIELD_NAMES.has(key.toLowerCase()) || isMisplaced(inner, undefined);
  });
}

/** A block scalar swallows the fields that are indented as far as its text. */
function hasSwallowedField(text: string): boolean {
  const keys = [...(text.includes('\n') ? text.matchAll(KEY_LINE) : []), ...text.matchAll(FOLDED_KEY)];
  return keys.some(([, key = '']) => FIELD_NAMES.has(key.toLowerCase()));
}

function fieldNamesOf(node: SchemaNode | undefined): readonly string[] {
  if (!node) return [];
  const { properties = {}, items, anyOf = [] } = node;
  const inner = [...Object.values(properties), items, valuesOf(node), ...anyOf];
  return [...Object.keys(properties), ...inner.flatMap(fieldNamesOf)];
}
