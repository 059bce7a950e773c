/**
 * Where the defaults of the Core Rule Set refuse ordinary traffic. The guide lists each adjustment.
 *
 * No rule is replaced, so IDs, scores and exclusions keep their meaning with any version of the rule set. A rule is
 * turned off for one request, unless the request has what the rule is meant to find.
 */
import { DEFAULT_METHODS } from '../../shared/ir/waf-finding.js';

/** The variables and operator of a rule, and its actions without the ID. */
export type GeneratedRule = readonly [start: string, actions: string];

interface Narrowing {
  readonly rule: number;
  /** The rule stays on if one of these matches. */
  readonly suspicious: readonly string[];
  readonly transformations?: string;
}

/** What the narrowed rules inspect, in versions 3 and 4 of the rule set. */
const TEXTS =
  'REQUEST_COOKIES|REQUEST_COOKIES_NAMES|REQUEST_HEADERS:User-Agent|REQUEST_HEADERS:Referer|REQUEST_FILENAME|ARGS_NAMES|ARGS|XML:/*|XML://@*';

const CORE_NARROWINGS: readonly Narrowing[] = [
  // The rule reads the bytes BC and BE as < and >, but UTF-8 has them within many letters. It remains for those bytes
  // outside a character, and for a closing tag.
  {
    rule: 941_310,
    suspicious: [
      String.raw`${TEXTS} "@rx (?<![\x80-\xff])[\xbc\xbe]|[\xbc<]\s*/\s*[a-z][a-z0-9]*\s*\xc2?\xbe|\xbc\s*/\s*[a-z][a-z0-9]*\s*>"`,
    ],
    transformations: 't:urlDecodeUni,t:lowercase,t:urlDecode,t:htmlEntityDecode,t:jsDecode',
  },
  // The rule cuts each character down to its low byte, which turns some Chinese sentences into SQL. It remains for
  // what is SQL as it was sent, and for full-width quotes and words, which some databases read as ASCII.
  {
    rule: 942_100,
    suspicious: [
      `${TEXTS} "@detectSQLi"`,
      String.raw`${TEXTS} "@rx \xef\xbc[\x82\x87]|(?:\xef\xbc[\xa1-\xba]|\xef\xbd[\x81-\x9a]){2}"`,
    ],
    transformations: 't:urlDecodeUni,t:removeNulls,multiMatch',
  },
  // File names have apostrophes, and .NET encodes others with equals signs (RFC 2047).
  {
    rule: 920_120,
    suspicious: [String.raw`FILES_NAMES|FILES "@rx [\x22;]|name\*?\s*=|^'"`],
    transformations: 't:lowercase',
  },
  // .NET and Java give text fields a charset, which the rule refuses even if it is UTF-8.
  {
    rule: 922_110,
    suspicious: [
      String.raw`MULTIPART_PART_HEADERS "@rx \Acontent-type\s*:(?!\s*[\w.+-]+/[\w.+-]+(?:;\s*charset=(?:utf-8|us-ascii|iso-8859-1))?\s*\z)"`,
    ],
    transformations: 't:lowercase',
  },
  // Java's clients name an encoding that leaves the content as it is.
  {
    rule: 922_120,
    suspicious: [
      String.raw`MULTIPART_PART_HEADERS "@rx content-transfer-encoding:(?!\s*(?:binary|[78]bit)\s*\z)"`,
    ],
    transformations: 't:lowercase',
  },
];

/** All that `MULTIPART_STRICT_ERROR` stands for, except a quoted boundary, which RFC 2046 allows and .NET sends. */
const MULTIPART_FAULTS = `BOUNDARY_WHITESPACE DATA_BEFORE DATA_AFTER HEADER_FOLDING LF_LINE MISSING_SEMICOLON
  INVALID_QUOTING INVALID_PART INVALID_HEADER_FOLDING FILE_LIMIT_EXCEEDED`
  .split(/\s+/)
  .map((flag) => `MULTIPART_${flag}`);

function narrow({ rule, suspicious, transformations }: Narrowing): readonly GeneratedRule[] {
  return [
    ...suspicious.map((condition, index): GeneratedRule => {
      const skip = `skip:${suspicious.length - index}`;
      return [
        `SecRule ${condition}`,
        ['phase:2,t:none', transformations ?? [], 'pass,nolog', skip].flat().join(),
      ];
    }),
    ['SecAction', `phase:2,pass,nolog,ctl:ruleRemoveById=${rule}`],
  ];
}

/** They must precede rule 200003. */
export const QUOTED_BOUNDARY_RULES = narrow({
  rule: 200_003,
  suspicious: [`${MULTIPART_FAULTS.join('|')} "@gt 0"`, 'REQBODY_ERROR_MSG "@beginsWith Multipart"'],
});

/** A rule stays as it is if `ownRules` may give it further fields, which the conditions here would not see. */
export function textAndUploadRules(ownRules: string): readonly GeneratedRule[] {
  const extended = [...ownRules.matchAll(/SecRuleUpdateTargetBy(Id|Tag)\s+(\S+)\s+(\S+)/gi)].filter(
    ([, , , targets = '']) => targets.split(/[|,]/).some((target) => !/^"?!/.test(target)),
  );
  const isExtended = ({ rule }: Narrowing): boolean =>
    extended.some(([, by = '', id = '']) => by.toLowerCase() === 'tag' || id.includes(String(rule)));
  return CORE_NARROWINGS.filter((one) => !isExtended(one)).flatMap(narrow);
}

/** Defaults for what neither the policy nor the setup file of the rule set has set. */
export const REST_RULES: readonly GeneratedRule[] = [
  [
    'SecRule &TX:allowed_methods "@eq 0"',
    `phase:1,pass,nolog,setvar:'tx.allowed_methods=${DEFAULT_METHODS.join(' ')}'`,
  ],
  ['SecRule &TX:allowed_request_content_type "@gt 0"', 'phase:1,pass,nolog,skip:1'],
  // These bodies are parsed and inspected as JSON.
  [
    String.raw`SecRule REQUEST_HEADERS:Content-Type "@rx \A(?:application/[\w.-]+\+|text/)json\s*(?:;|\z)"`,
    'phase:1,t:none,t:lowercase,pass,nolog,ctl:ruleRemoveById=920420',
  ],
];

/** The library has parsed the fields of a multipart body when it finds them too large, so the rules still see them. */
export const LARGE_FIELDS_RULES = narrow({
  rule: 200_002,
  suspicious: [
    'REQBODY_ERROR_MSG "!@beginsWith Request body excluding files"',
    'REQBODY_PROCESSOR "!@streq MULTIPART"',
  ],
});
