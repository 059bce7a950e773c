import { expect } from 'chai';

import { restrictRules } from '../../../../../src/shared/formats/seclang/restrict-rules.js';

function textOf(source: string): string {
  const read = restrictRules(source);
  return 'problem' in read ? read.problem : read.text.trimEnd();
}

const rule = (actions: string): string => `SecRule ARGS "@rx a" "id:1,${actions}"`;

describe('restrictRules', () => {
  const CANONICAL: readonly (readonly [source: string, text: string])[] = [
    ['secrule args:q|!ARGS:/^x/ a "id:\'1\', DENY"', 'SecRule ARGS:q|!ARGS:/^x/ "@rx a" "id:1,deny"'],
    [
      '# note\r\nSecRule &TX.a \\\r\n  "!@eq %{tx.b}" \\\r\n  "id:1,\\\r\n  pass"',
      'SecRule &TX:a "!@eq %{TX.b}" "id:1,pass"',
    ],
    [String.raw`SecRule ARGS "a\"\\\d%" "id:1"`, String.raw`SecRule ARGS "@rx a\x22\x5c\d\x25" "id:1"`],
    [rule("msg:'a, %{ARGS.password}',logdata:%{MATCHED_VAR},auditlog"), rule("msg:'a, {ARGS.password}'")],
    [
      rule('setvar:tx.score=+%{tx.critical},setvar:!tx.a'),
      rule("setvar:'tx.score=+%{TX.critical}',setvar:'!tx.a'"),
    ],
    [
      rule('ctl:ruleRemoveTargetById=942100;REQUEST_HEADERS:user-agent'),
      rule('ctl:ruleRemoveTargetById=942100;REQUEST_HEADERS:User-Agent'),
    ],
    [
      `${rule('deny,chain')}\nSecRule ARGS @detectXSS`,
      `${rule('deny,chain')}\nSecRule ARGS "@detectXSS" "t:none"`,
    ],
    ['SecXmlExternalEntity Off', ''],
    ['SecRuleRemoveById 1 "2-5"', 'SecRuleRemoveById 1 2-5'],
    ['SecRuleUpdateTargetByTag attack-sqli !ARGS:q', 'SecRuleUpdateTargetByTag "attack-sqli" "!ARGS:q"'],
    ['SecAuditLog /tmp/audit\nSecDebugLog /tmp/debug\nSecRule RESPONSE_BODY a "id:1,phase:4,deny"', ''],
  ];
  for (const [source, text] of CANONICAL)
    it(`writes ${JSON.stringify(source)} in a form that stays the same`, () => {
      expect([textOf(source), textOf(text)]).to.deep.equal([text, text]);
    });

  const REJECTED: readonly (readonly [source: string, problem: string])[] = [
    ['SecRemoteRules key url', 'the directive SecRemoteRules is not allowed'],
    ['SecRuleScript a.lua "id:1"', 'the directive SecRuleScript'],
    ['SecXmlExternalEntity On', 'the directive SecXmlExternalEntity'],
    ['SecGeoLookupDb a.dat', 'the directive SecGeoLookupDb'],
    ...[
      'pmFromFile',
      'pmf',
      'ipMatchF',
      'inspectFile',
      'rbl',
      'validateSchema',
      'validateDTD',
      'fuzzyHash',
    ].map((name) => [`SecRule ARGS "@${name} a" "id:1"`, `the operator @${name} is not allowed`] as const),
    ...['exec', 'setenv', 'initcol', 'setsid', 'proxy'].map(
      (name) => [rule(`${name}:a`), `the action ${name} is not allowed`] as const,
    ),
    ['SecRule ENV:HOME a "id:1"', 'the variable ENV'],
    ['SecRule ARGS "@streq %{ENV.HOME}" "id:1"', 'the variable ENV'],
    ['SecRule IP:blocked a "id:1"', 'the variable IP'],
    ['SecRuleUpdateActionById 1 "exec:a"', 'the action exec'],
    ['SecDefaultAction "phase:1,exec:a"', 'the action exec'],
    [rule('setvar:global.a=1'), 'setvar may set only tx.NAME'],
    [rule("setvar:'tx.a=1,pass'"), 'the value of setvar'],
    [rule('ctl:debugLogLevel=9'), 'the ctl option debugLogLevel'],
    ['SecRule ARGS "@contains 100%" "id:1"', 'use @rx instead'],
    ['SecRule ARGS "@rx (a" "id:1"', 'unmatched ( or ['],
    [`${rule('pass')} SecMarker a`, 'too many arguments'],
    ['SecMarker a\rSecMarker b', 'control character'],
    ['SecRule ARGS "a', 'unmatched quote'],
    ['SecRule ARGS a deny', 'needs an id'],
    [`${rule('pass')}\n\n${rule('pass')}`, 'line 3: the rule ID 1 is used twice'],
    [rule('chain'), 'no rule follows'],
  ];
  for (const [source, problem] of REJECTED)
    it(`rejects ${JSON.stringify(source)}`, () => {
      expect(textOf(source))
        .to.match(/^line \d+: /)
        .and.contain(problem);
    });
});
