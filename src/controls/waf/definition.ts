import { Type } from '@sinclair/typebox';

import { atField } from '../../shared/causes/problem-message.js';
import { parseNamespacedName } from '../../shared/formats/object-keys.js';
import { isImplied } from '../../control-plane/apis/ingress/implied-names.js';
import { size } from '../../control-plane/apis/policy/cache-policy-parts.js';
import { problemWhen } from '../../control-plane/apis/rules/rule.js';
import { atomicList, type Described, oneOf } from '../../control-plane/apis/schema.js';
import type { FieldProblem } from '../../control-plane/apis/validation/field-problem.js';
import { list, optional, section, value } from '../../shared/formats/options/fields.js';
import {
  integerWithin,
  oneOf as readOneOf,
  type Reader,
  readFlag,
  readName,
  sizeFrom,
} from '../../shared/formats/options/readers.js';
import {
  clashWithCoreRuleSet,
  MAX_BODY_BYTES,
  MAX_RULE_ID,
  MAX_RULES_LENGTH,
  RESPONSE_RULES,
  restrictRules,
} from '../../shared/formats/seclang/restrict-rules.js';
import { SecretBytes } from '../../shared/util/secret-bytes.js';
import { parseSize } from '../../shared/util/text/size.js';
import {
  configSection,
  defineControl,
  type References,
  resolvedField,
  Unresolved,
} from '../control-definition.js';
import { flag, keyOf, text } from '../schema-parts.js';
import {
  FIELD_NAME,
  HOST,
  mayBlock,
  MEDIA_TYPE,
  METHOD,
  PATH,
  type Waf,
  type WafExclusion,
} from './config.js';

const MODES = ['block', 'detect'] as const;
const PARTIAL = ['none', 'uploads', 'all'] as const;
const APPLICATIONS = ['cpanel', 'dokuwiki', 'drupal', 'nextcloud', 'wordpress', 'xenforo'] as const;

/** These values become part of rules, so their forms leave out everything that has a meaning there. */
const FORMS = {
  host: [HOST, 'a host name in lower case'],
  path: [PATH, 'a path such as "/admin"'],
  tag: [/^[A-Za-z0-9_./-]{1,128}$/, 'a tag such as "attack-sqli"'],
  field: [FIELD_NAME, 'a name of letters, digits and _ . $ / : * [ ] -'],
  method: [METHOD, 'a method such as "PUT"'],
  type: [MEDIA_TYPE, 'a media type in lower case, such as "text/plain"'],
} as const;

/** The descriptions that the policy and the configuration file share. */
const MEANINGS = {
  mode: 'Whether requests that the rules reject are refused (block) or only reported (detect).',
  coreRuleSet: 'Whether the OWASP Core Rule Set is loaded.',
  paranoiaLevel: 'Higher levels add rules, and false positives.',
  threshold: 'The anomaly score at which a request is rejected. A critical match scores 5.',
  allowedMethods: 'The methods that the Core Rule Set accepts.',
  allowedContentTypes:
    "The request content types that the Core Rule Set accepts. Replaces the rule set's list.",
  additionalContentTypes: 'Request content types that are accepted in addition to the allowed ones.',
  applications: "Turns on the Core Rule Set's exclusions for these applications.",
  exclusions:
    'Turns off rules, or hides fields from them. An entry with only a host or a path turns off inspection there.',
  host: 'Limits the exclusion to this host.',
  path: 'Limits the exclusion to this path and those below it. A segment that is * matches any one segment.',
  ruleIds:
    'The IDs of the rules to exclude. Without rules and tags, the exclusion applies to the whole Core Rule Set.',
  tags: 'Applies the exclusion to the rules with these tags.',
  arguments: 'Query, form or JSON arguments to hide from the rules. A JSON member is named json.NAME.',
  cookies: 'Cookies to hide from the rules.',
  headers: 'Headers to hide from the rules.',
  maxBodySize: 'The limit for form, JSON and XML bodies, and for the fields of a multipart body.',
  maxUploadSize: 'The limit for all other bodies, such as multipart uploads. At most 32Mi.',
  partialInspection:
    'Which bodies above their limit are forwarded after their beginning was inspected: none, uploads or all. The others get 413.',
  failOpen: 'Whether a request that cannot be inspected is forwarded.',
  inspectCacheHits: 'Whether requests that the cache responds to are inspected too.',
  beforeRewrite: "Whether the rules see the client's host and path instead of the rewritten ones.",
} as const;

const formed = ([pattern, form]: readonly [RegExp, string], description?: string) =>
  Type.String({ maxLength: 1024, pattern: pattern.source, form, ...(description && { description }) });

const formedList = (form: readonly [RegExp, string], description: string) =>
  Type.Optional(atomicList(formed(form), { minItems: 1, maxItems: 64, description }));

const exclusionSchema = Type.Object({
  host: Type.Optional(formed(FORMS.host, MEANINGS.host)),
  path: Type.Optional(formed(FORMS.path, MEANINGS.path)),
  rules: Type.Optional(
    atomicList(Type.Integer({ minimum: 1, maximum: MAX_RULE_ID }), {
      minItems: 1,
      maxItems: 64,
      description: MEANINGS.ruleIds,
    }),
  ),
  tags: formedList(FORMS.tag, MEANINGS.tags),
  arguments: formedList(FORMS.field, MEANINGS.arguments),
  cookies: formedList(FORMS.field, MEANINGS.cookies),
  headers: formedList(FORMS.field, MEANINGS.headers),
});

const policySchema = Type.Optional(
  Type.Object(
    {
      mode: Type.Optional(oneOf(MODES, { description: `${MEANINGS.mode} Defaults to block.` })),
      coreRuleSet: flag(`${MEANINGS.coreRuleSet} Defaults to true.`),
      paranoiaLevel: Type.Optional(
        Type.Integer({ minimum: 1, maximum: 4, description: `${MEANINGS.paranoiaLevel} Defaults to 1.` }),
      ),
      threshold: Type.Optional(
        Type.Integer({ minimum: 1, maximum: 100_000, description: `${MEANINGS.threshold} Defaults to 5.` }),
      ),
      allowedMethods: formedList(
        FORMS.method,
        `${MEANINGS.allowedMethods} Defaults to GET, HEAD, POST, OPTIONS, PUT, PATCH and DELETE.`,
      ),
      allowedContentTypes: formedList(FORMS.type, MEANINGS.allowedContentTypes),
      additionalContentTypes: formedList(FORMS.type, MEANINGS.additionalContentTypes),
      applications: Type.Optional(
        atomicList(oneOf(APPLICATIONS), { maxItems: 6, description: MEANINGS.applications }),
      ),
      exclusions: Type.Optional(
        atomicList(exclusionSchema, { maxItems: 256, description: MEANINGS.exclusions }),
      ),
      rules: text('Additional ModSecurity rules. They run before the Core Rule Set.', MAX_RULES_LENGTH),
      rulesFrom: keyOf('Reads additional rules from a ConfigMap in the same namespace.', 'rules.conf'),
      maxBodySize: size(`${MEANINGS.maxBodySize} Defaults to 128Ki.`),
      maxUploadSize: size(`${MEANINGS.maxUploadSize} Defaults to 12.5Mi.`),
      partialInspection: Type.Optional(
        oneOf(PARTIAL, {
          description: `${MEANINGS.partialInspection} Defaults to none, and to all in detect mode.`,
        }),
      ),
      failOpen: flag(`${MEANINGS.failOpen} Defaults to false, and to true in detect mode.`),
      inspectCacheHits: flag(
        `${MEANINGS.inspectCacheHits} Defaults to false, and true with additional rules.`,
      ),
      beforeRewrite: flag(`${MEANINGS.beforeRewrite} Defaults to false.`),
    },
    {
      description:
        'Inspects requests with ModSecurity. An empty object blocks attacks with the OWASP Core Rule Set.',
    },
  ),
);

type WafSpec = Described<typeof policySchema>;

/** The settings of a firewall, from a policy or from the configuration file. */
type WafInput = {
  readonly [K in keyof Omit<Waf, 'key' | 'type' | 'name' | 'rules'>]?: Waf[K] | undefined;
} & {
  readonly rules?: SecretBytes | undefined;
};

/** The body limits are those that ModSecurity recommends. */
const DEFAULTS = {
  coreRuleSet: true,
  applications: [],
  exclusions: [],
  maxBodyBytes: 131_072,
  maxUploadBytes: 13_107_200,
  beforeRewrite: false,
} as const;

function toWaf(key: string, name: string, { mode = 'block', ...input }: WafInput): Waf {
  const isDetecting = mode === 'detect';
  const given = Object.fromEntries(Object.entries(input).filter(([, one]) => one !== undefined));
  const partialInspection = isDetecting ? 'all' : 'none';
  // A hit cannot attack the backend, but additional rules often restrict access.
  const inspectCacheHits = input.rules !== undefined;
  const defaults = { ...DEFAULTS, partialInspection, failOpen: isDetecting, inspectCacheHits } as const;
  return { key, type: 'waf', name, mode, ...defaults, ...given };
}

const isEmpty = (exclusion: WafExclusion): boolean =>
  Object.values(exclusion).every((part) => part === undefined);

const EMPTY_EXCLUSION = 'must have a host, a path, rules, tags, arguments, cookies or headers';

/** Each pair of a rule and a field becomes several actions of a ModSecurity rule. */
const MAX_EXCLUDED_PAIRS = 2_000;
const TOO_MANY_PAIRS = `must have at most ${MAX_EXCLUDED_PAIRS} combinations of a rule or tag with a field: use tags instead of many rule IDs`;

function hasTooManyPairs(exclusions: readonly WafExclusion[] = []): boolean {
  const count = (...lists: (readonly unknown[] | undefined)[]): number =>
    Math.max(1, lists.flatMap((items = []) => items).length);
  const pairs = exclusions.map(
    (one) => count(one.rules, one.tags) * count(one.arguments, one.cookies, one.headers),
  );
  return pairs.reduce((sum, some) => sum + some, 0) > MAX_EXCLUDED_PAIRS;
}

function* specProblems(spec: WafSpec): Generator<FieldProblem> {
  yield* problemWhen(hasTooManyPairs(spec.exclusions), 'spec.waf.exclusions', TOO_MANY_PAIRS);
  for (const [index, exclusion] of (spec.exclusions ?? []).entries())
    yield* problemWhen(isEmpty(exclusion), `spec.waf.exclusions[${index}]`, EMPTY_EXCLUSION);
  for (const field of ['maxBodySize', 'maxUploadSize'] as const)
    yield* problemWhen(
      (parseSize(spec[field] ?? '') ?? 0) > MAX_BODY_BYTES,
      `spec.waf.${field}`,
      'must be at most 32Mi: set partialInspection to forward larger bodies',
    );
}

function resolveWaf(
  { rules: inline, rulesFrom, maxBodySize = '', maxUploadSize = '', ...spec }: WafSpec,
  references: References,
): WafInput {
  const sources: [field: string, origin: string, text: string][] =
    inline === undefined ? [] : [['spec.waf.rules', '', inline]];
  if (rulesFrom)
    sources.push([
      'spec.waf.rulesFrom',
      `ConfigMap ${references.namespace}/${rulesFrom.name}, key ${rulesFrom.key}: `,
      references.value('ConfigMap', rulesFrom, 'spec.waf.rulesFrom'),
    ]);
  const ids = new Set<number>();
  const texts = sources.map(([field, origin, source]) => {
    const read = restrictRules(source);
    if ('problem' in read) throw new Unresolved(atField(field, origin + read.problem));
    const [setting] = read.settings;
    const repeated = [...read.ids].find((id) => ids.has(id));
    const problem =
      (setting && `line ${setting.line}: ${SETTING_PROBLEMS[setting.name] ?? BODY_SETTING_PROBLEM}`) ??
      (repeated === undefined ? undefined : `the rule ID ${repeated} is used twice`) ??
      (spec.coreRuleSet === false ? undefined : clashWithCoreRuleSet(read.ids));
    if (problem !== undefined) throw new Unresolved(atField(field, origin + problem));
    if (read.ignored.length > 0)
      references.reportSkipped(
        read.ignored.includes(RESPONSE_RULES) ? 'DirectiveIgnored' : 'TuningIgnored',
        atField(field, `${origin}not applied: ${read.ignored.join(', ')}`),
      );
    for (const id of read.ids) ids.add(id);
    return read.text;
  });
  return {
    ...spec,
    rules: texts.length > 0 ? new SecretBytes(texts.join('')) : undefined,
    maxBodyBytes: parseSize(maxBodySize),
    maxUploadBytes: parseSize(maxUploadSize),
  };
}

const SETTING_PROBLEMS: Readonly<Record<string, string>> = {
  include: 'the directive Include is not allowed',
  secruleengine: 'set spec.waf.mode instead of SecRuleEngine',
};
const BODY_SETTING_PROBLEM =
  'set maxBodySize, maxUploadSize and partialInspection instead of SecRequestBody…';

const readFormed =
  ([pattern, form]: readonly [RegExp, string]): Reader<string> =>
  (given) =>
    typeof given === 'string' && pattern.test(given) ? { value: given } : { problem: `must be ${form}` };

const nonEmptyList = <T>(read: Reader<T>, meaning: string) =>
  Type.Optional(list(value(read, { meaning: '' }), { meaning, minItems: 1 }));

const exclusionSection = section(
  {
    host: optional(readFormed(FORMS.host), MEANINGS.host),
    path: optional(readFormed(FORMS.path), MEANINGS.path),
    rules: nonEmptyList(integerWithin(1, MAX_RULE_ID), MEANINGS.ruleIds),
    tags: nonEmptyList(readFormed(FORMS.tag), MEANINGS.tags),
    arguments: nonEmptyList(readFormed(FORMS.field), MEANINGS.arguments),
    cookies: nonEmptyList(readFormed(FORMS.field), MEANINGS.cookies),
    headers: nonEmptyList(readFormed(FORMS.field), MEANINGS.headers),
  },
  (exclusion): WafExclusion => exclusion,
);

const wafSection = section(
  {
    mode: value(readOneOf(MODES), { default: 'block', meaning: MEANINGS.mode }),
    core_rule_set: value(readFlag, { default: true, meaning: MEANINGS.coreRuleSet }),
    paranoia_level: optional(integerWithin(1, 4), MEANINGS.paranoiaLevel, '1'),
    threshold: optional(integerWithin(1, 100_000), MEANINGS.threshold, '5'),
    allowed_methods: nonEmptyList(readFormed(FORMS.method), MEANINGS.allowedMethods),
    allowed_content_types: nonEmptyList(readFormed(FORMS.type), MEANINGS.allowedContentTypes),
    additional_content_types: nonEmptyList(readFormed(FORMS.type), MEANINGS.additionalContentTypes),
    applications: nonEmptyList(readOneOf(APPLICATIONS), MEANINGS.applications),
    exclusions: Type.Optional(list(exclusionSection, { meaning: MEANINGS.exclusions })),
    rules_file: optional(
      readName,
      'A file with additional ModSecurity rules. No allow list applies to it. Reloaded when it changes.',
    ),
    max_body_size_bytes: optional(sizeFrom(0), MEANINGS.maxBodySize, '128Ki'),
    max_upload_size_bytes: optional(sizeFrom(0), MEANINGS.maxUploadSize, '12.5Mi'),
    partial_inspection: optional(
      readOneOf(PARTIAL),
      MEANINGS.partialInspection,
      '`none`, and `all` in detect mode',
    ),
    fail_open: optional(readFlag, MEANINGS.failOpen, '`false`, and `true` in detect mode'),
    inspect_cache_hits: optional(
      readFlag,
      MEANINGS.inspectCacheHits,
      '`false`, and `true` with additional rules',
    ),
    before_rewrite: value(readFlag, { default: false, meaning: MEANINGS.beforeRewrite }),
  },
  (given): WafInput & { readonly rulesFile: string | undefined } => ({
    mode: given.mode,
    coreRuleSet: given.core_rule_set,
    paranoiaLevel: given.paranoia_level,
    threshold: given.threshold,
    allowedMethods: given.allowed_methods,
    allowedContentTypes: given.allowed_content_types,
    additionalContentTypes: given.additional_content_types,
    applications: given.applications,
    exclusions: given.exclusions,
    rulesFile: given.rules_file,
    maxBodyBytes: given.max_body_size_bytes,
    maxUploadBytes: given.max_upload_size_bytes,
    partialInspection: given.partial_inspection,
    failOpen: given.fail_open,
    inspectCacheHits: given.inspect_cache_hits,
    beforeRewrite: given.before_rewrite,
  }),
);

/** Inspects requests with ModSecurity. */
export const waf = defineControl({
  stage: 'access',
  types: {
    waf: {
      title: 'web application firewall',
      role: 'check',
      affectsCache: false,
      isSelfContained: () => true,
      isDetecting: (control) => !protects(control),
      protects,
      weakens: blocksLess,
    },
  },
  policy: resolvedField({
    field: 'waf',
    schema: policySchema,
    publicFields: [/^waf\.(?!rules$)/],
    problems: specProblems,
    detectMode: {
      mayRefuse: ({ rules = '', rulesFrom }) =>
        rulesFrom !== undefined || typeof rules !== 'string' || mayBlock('detect', rules),
    },
    resolve: resolveWaf,
    build: (settings, { id, name }) => {
      const { namespace, name: object } = parseNamespacedName(id);
      const isFromAnnotations = isImplied({ namespace, name: object }) || undefined;
      return [toWaf(`waf/${id}`, `${namespace}/${name}`, { ...settings, isFromAnnotations })];
    },
  }),
  config: configSection({
    section: 'wafs',
    entry: wafSection,
    parameter: {
      name: 'waf_name',
      field: 'wafName',
      meaning: 'The [web application firewall](../guides/waf.md) for all routes of the class.',
    },
    files: ({ rulesFile }) => [rulesFile],
    build: ({ rulesFile, ...input }, { key, readFile }) => {
      const rules = rulesFile === undefined ? undefined : new SecretBytes(readFile(rulesFile));
      const control = toWaf(key, key, { ...input, rules });
      if (control.exclusions.some(isEmpty)) throw new Error(`each exclusion ${EMPTY_EXCLUSION}`);
      if (hasTooManyPairs(control.exclusions)) throw new Error(`exclusions ${TOO_MANY_PAIRS}`);
      if (Math.max(control.maxBodyBytes, control.maxUploadBytes) > MAX_BODY_BYTES)
        throw new Error('a body limit must be at most 32Mi: set partial_inspection to forward larger bodies');
      return control;
    },
  }),
});

function protects({ mode, rules }: Waf): boolean {
  return mayBlock(mode, rules?.reveal());
}

/** Undefined if the additional rules or the lists of accepted values differ, because their effect is not known. */
function blocksLess(before: Waf, after: Waf): boolean | undefined {
  if (!protects(before)) return false;
  const printed = ({ exclusions, applications, additionalContentTypes = [] }: Waf): readonly string[] =>
    [...exclusions, ...applications, ...additionalContentTypes].map((one) => JSON.stringify(one));
  const strictness = (one: Waf): readonly number[] =>
    [
      one.mode === 'block',
      one.coreRuleSet,
      one.paranoiaLevel ?? 1,
      -(one.threshold ?? 5),
      -PARTIAL.indexOf(one.partialInspection),
      !one.failOpen,
      one.inspectCacheHits,
    ].map(Number);
  const was = strictness(before);
  if (strictness(after).some((now, index) => now < (was[index] ?? now))) return true;
  if (printed(after).some((one) => !printed(before).includes(one))) return true;
  const rest = ({ rules, allowedMethods, allowedContentTypes, beforeRewrite }: Waf): string =>
    JSON.stringify([rules?.reveal(), allowedMethods, allowedContentTypes, beforeRewrite]);
  return rest(before) === rest(after) ? false : undefined;
}
