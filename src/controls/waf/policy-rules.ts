/** Writes the settings of a firewall as ModSecurity rules. They run between the Core Rule Set's setup and its rules. */
import { hash } from 'node:crypto';

import { parseNamespacedName } from '../../shared/formats/object-keys.js';
import type { PlainControl } from '../../engine/pipeline/access/compiled-control.js';
import { MAX_RULE_ID } from '../../shared/formats/seclang/restrict-rules.js';
import { headerCase } from '../../shared/formats/seclang/rule-parts.js';
import {
  type GeneratedRule,
  JSON_TYPE_RULES,
  LARGE_FIELDS_RULES,
  METHOD_RULES,
  QUOTED_BOUNDARY_RULES,
  TEXT_AND_UPLOAD_RULES,
} from './adjustments.js';
import type { Waf, WafExclusion } from './config.js';
import type { RuleSource } from './inspector/protocol.js';

/**
 * What the gateway knows about a request and the rules do not. These flags travel in `SERVER_ADDR`, which a client
 * cannot influence. A number is the index of an exclusion that applies.
 */
export type RequestFlag = 'allowed-type' | 'partial' | number;

export function flagsText(flags: readonly RequestFlag[]): string {
  return flags.map((flag) => `<${flag}>`).join('');
}

/** The IDs are those of ModSecurity's recommended configuration, which existing exclusions refer to. */
const BODY_RULES: ReadonlyMap<number, readonly [condition: string, actions: string]> = new Map([
  [
    200_000,
    [
      'REQUEST_HEADERS:Content-Type "@rx ^(?:application|text)/(?:[\\w.-]+\\+)?xml"',
      'phase:1,t:none,t:lowercase,pass,nolog,ctl:requestBodyProcessor=XML',
    ],
  ],
  [
    200_001,
    [
      'REQUEST_HEADERS:Content-Type "@rx ^(?:application|text)/(?:[\\w.-]+\\+)?json"',
      'phase:1,t:none,t:lowercase,pass,nolog,ctl:requestBodyProcessor=JSON',
    ],
  ],
  [200_010, ['&REQUEST_HEADERS:Content-Type "@gt 1"', rejection(1, 'The request has several content types')]],
  [200_007, ['&ARGS "@ge 1000"', rejection(2, 'The request has 1000 arguments or more')]],
  [200_002, ['REQBODY_ERROR "!@eq 0"', rejection(2, 'The body is malformed or its fields are too large')]],
  [200_003, ['MULTIPART_STRICT_ERROR "!@eq 0"', rejection(2, 'The multipart body is ambiguous')]],
]);

function rejection(phase: number, message: string): string {
  return `phase:${phase},t:none,log,deny,status:400,msg:'${message}'`;
}

/** The rule of the Core Rule Set that queries DNS. The rules of a namespace could make it look up any name. */
export const DNS_LOOKUP_RULE = 910_140;

/** The names that version 4 of the rule set gave to the settings of version 3. */
const RENAMED = {
  blocking_paranoia_level: 'paranoia_level',
  detection_paranoia_level: 'executing_paranoia_level',
};
const LAST_RULE_ID = 2_100_000_000;

/** Undefined for a firewall of the configuration file. */
export function namespaceOf({ key, name }: Pick<Waf, 'key' | 'name'>): string | undefined {
  return key === name ? undefined : parseNamespacedName(name).namespace;
}

export function ruleSourceOf(control: PlainControl<Waf>): RuleSource {
  const { coreRuleSet, rules = '', isFromAnnotations = false, failOpen } = control;
  const rest = hasJsonParser(control) ? [...METHOD_RULES, ...JSON_TYPE_RULES] : METHOD_RULES;
  // After the policy's own rules, which may set the same variables. ingress-nginx keeps the rule set's lists.
  const defaults = coreRuleSet && !isFromAnnotations ? numbered(rest, LAST_RULE_ID + 1) : [];
  const own = rules.trim() === '' ? [] : [rules, afterOwnRules(control)];
  const texts = [settingsOf(control), ...own, ...(defaults.length > 0 ? [`${defaults.join('\n')}\n`] : [])];
  const source = { coreRuleSet, texts, allowsInvalidPatterns: failOpen && own.length > 0 };
  return { key: hash('sha256', JSON.stringify(source)), ...source };
}

/** Further JSON types are accepted only as long as the generated rule 200001 parses them. */
export function hasJsonParser({ rules = '', exclusions }: PlainControl<Waf>): boolean {
  return !/\b200001\b/.test(rules) && !exclusions.some((exclusion) => exclusion.rules?.includes(200_001));
}

function numbered(rules: readonly GeneratedRule[], firstId: number): readonly string[] {
  return rules.map(([start, actions], index) => `${start} "id:${firstId + index},${actions}"`);
}

function afterOwnRules(control: PlainControl<Waf>): string {
  const { rules = '', name, coreRuleSet } = control;
  const namespace = namespaceOf(control);
  return [
    // Collections such as `IP` belong to the process, and the Core Rule Set writes to them as these rules direct.
    `SecWebAppId ${hash('sha256', namespace ?? name)}`,
    ...(coreRuleSet && namespace !== undefined ? [`SecRuleRemoveById ${DNS_LOOKUP_RULE}`] : []),
    // ingress-nginx has version 4, so its snippets use the new names.
    ...Object.entries(RENAMED)
      .filter(([current]) => rules.toLowerCase().includes(current))
      .map(
        ([current, former], index) =>
          `SecRule TX:${current} "@ge 1" "id:${LAST_RULE_ID - index},phase:1,t:none,pass,nolog,setvar:tx.${former}=%{tx.${current}}"`,
      ),
    '',
  ].join('\n');
}

function settingsOf(control: PlainControl<Waf>): string {
  const { mode, maxBodyBytes, exclusions, coreRuleSet, partialInspection, rules = '' } = control;
  const own = new Set(Array.from(rules.matchAll(/\bid:'?(2000\d\d)\b/g), ([, id]) => Number(id)));
  const when = (flag: RequestFlag): string => `SecRule SERVER_ADDR "@contains ${flagsText([flag])}"`;
  const first: (readonly [start: string, actions: readonly string[]])[] = [
    ['SecAction', variablesOf(control).map((assignment) => `setvar:'tx.${assignment}'`)],
    // Version 3 of the rule set predates HTTP/3.
    [
      'SecRule &TX:allowed_http_versions "@eq 0"',
      ["setvar:'tx.allowed_http_versions=HTTP/1.0 HTTP/1.1 HTTP/2 HTTP/2.0 HTTP/3 HTTP/3.0'"],
    ],
    [when('allowed-type'), ['ctl:ruleRemoveById=920420']],
    // A body that was cut off cannot be well-formed.
    [when('partial'), [200_002, 200_003, 200_007].map((id) => `ctl:ruleRemoveById=${id}`)],
    ...exclusions.map((exclusion, index) => [when(index), removalsOf(exclusion)] as const),
  ];
  const generated = [
    ...first
      .filter(([, actions]) => actions.length > 0)
      .map(([start, actions]): GeneratedRule => [start, `phase:1,t:none,pass,nolog,${actions.join(',')}`]),
    ...(own.has(200_003) ? [] : QUOTED_BOUNDARY_RULES),
    ...(coreRuleSet ? TEXT_AND_UPLOAD_RULES : []),
    ...(mode === 'block' && partialInspection === 'all' ? LARGE_FIELDS_RULES : []),
  ];
  return [
    `SecRuleEngine ${mode === 'block' ? 'On' : 'DetectionOnly'}`,
    'SecRequestBodyAccess On',
    `SecRequestBodyNoFilesLimit ${maxBodyBytes}`,
    'SecRequestBodyJsonDepthLimit 512',
    'SecArgumentsLimit 1000',
    'SecXmlExternalEntity Off',
    ...numbered(generated, MAX_RULE_ID + 1),
    ...[...BODY_RULES].flatMap(([id, [condition, actions]]) =>
      own.has(id) ? [] : [`SecRule ${condition} "id:${id},${actions}"`],
    ),
    '',
  ].join('\n');
}

function variablesOf(control: PlainControl<Waf>): readonly string[] {
  const { paranoiaLevel, threshold, allowedMethods, allowedContentTypes, applications } = control;
  const values = {
    // The names in versions 3 and 4 of the rule set.
    paranoia_level: paranoiaLevel,
    blocking_paranoia_level: paranoiaLevel,
    inbound_anomaly_score_threshold: threshold,
    allowed_methods: allowedMethods?.join(' '),
    allowed_request_content_type: allowedContentTypes?.map((type) => `|${type}|`).join(' '),
  };
  return [
    ...Object.entries(values).flatMap(([name, value]) => (value === undefined ? [] : [`${name}=${value}`])),
    ...applications.map((name) => `crs_exclusions_${name}=1`),
  ];
}

/** Whether an exclusion has only a host or a path, so that nothing is inspected there. */
export function excludesAll(exclusion: WafExclusion): boolean {
  return !(exclusion.rules ?? exclusion.tags) && targetsOf(exclusion).length === 0;
}

function targetsOf({ arguments: names = [], cookies = [], headers = [] }: WafExclusion): readonly string[] {
  const within = (collections: readonly string[], keys: readonly string[]): readonly string[] =>
    keys.flatMap((key) => collections.map((collection) => `${collection}:${key}`));
  return [
    ...within(['ARGS', 'ARGS_GET', 'ARGS_POST', 'ARGS_NAMES'], names),
    ...within(['REQUEST_COOKIES', 'REQUEST_COOKIES_NAMES'], cookies),
    ...within(['REQUEST_HEADERS', 'REQUEST_HEADERS_NAMES'], headers.map(headerCase)),
    // ModSecurity has the content of this header a second time.
    ...(headers.map(headerCase).includes('Cookie') ? ['REQUEST_COOKIES', 'REQUEST_COOKIES_NAMES'] : []),
  ];
}

function removalsOf(exclusion: WafExclusion): readonly string[] {
  if (excludesAll(exclusion)) return [];
  const { rules = [], tags = rules.length === 0 ? ['OWASP_CRS'] : [] } = exclusion;
  const selectors = [...rules.map((id) => `ById=${id}`), ...tags.map((tag) => `ByTag=${tag}`)];
  const targets = targetsOf(exclusion);
  return selectors.flatMap((selector) =>
    targets.length === 0
      ? [`ctl:ruleRemove${selector}`]
      : targets.map((target) => `ctl:ruleRemoveTarget${selector};${target}`),
  );
}
