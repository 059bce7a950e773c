/**
 * Sends the same requests to nginx with ModSecurity and to the gateway, with the same Core Rule Set, and compares the
 * status and the IDs of the rules that matched. nginx gets HTTP/1.1, and the gateway gets every protocol. Then it pastes
 * each suggested exclusion into a policy, and compares Ingresses with the directives that ingress-nginx writes.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { isDeepStrictEqual } from 'node:util';

import { parse } from 'yaml';

import type { WafEvent } from '../../src/shared/ir/waf-finding.js';
import { AccessFixture, type FixtureRequest } from '../support/access/access-fixture.js';
import { canServeHttp3, type ClientProtocol } from '../support/client-protocols.js';
import { freePorts } from '../support/free-ports.js';
import { IngressFixture } from '../support/ingress/ingress-fixture.js';
import {
  ingressDirectives,
  MODSECURITY_MODULES,
  modSecurityDirectives,
} from '../support/nginx-modsecurity.js';
import { sendRequest } from '../support/send-request.js';
import { TemporaryDirectory } from '../support/temporary-directory.js';
import { until } from '../support/until.js';

type Request = Pick<FixtureRequest, 'path' | 'method' | 'headers' | 'body'>;

interface Verdict {
  readonly status: number;
  readonly rules: readonly number[];
}

/** Ordinary values, and textbook ones for the rule groups that look at values. */
const VALUES = [
  'red shoes',
  "O'Brien & Söhne, 50% off",
  'ann.lee+news@example.com',
  'Please select a size (S, M or L) and drop us a line.',
  '東京 2 泊, €120',
  'a\r\nSet-Cookie: b=c', // 921
  '../../etc/passwd', // 930
  'http://192.0.2.1/a.txt?', // 931
  '; cat /etc/hosts', // 932
  '<?php phpinfo(); ?>', // 933
  'eval(String.fromCharCode(49))', // 934
  '<script>alert(1)</script>', // 941
  '<img src=x onerror=alert(1)>',
  "1' or '1'='1", // 942
  '1 union select name from users',
  'document.cookie="a=b; domain=example.com"', // 943
  'java.lang.Runtime', // 944
];

const post = (type: string, body: string): Request => ({
  method: 'POST',
  headers: { 'content-type': type },
  body,
});
const multipart = (disposition: string, value: string): Request =>
  post(
    'multipart/form-data; boundary=b',
    `--b\r\nContent-Disposition: form-data; ${disposition}\r\n\r\n${value}\r\n--b--\r\n`,
  );
const escaped = (value: string): string => encodeURIComponent(value).replaceAll("'", '%27');

const CARRIERS: Readonly<Record<string, (value: string) => Request>> = {
  // nginx rejects a path that leaves the root before ModSecurity sees it.
  path: (value) => ({ path: `/a/b/c/${escaped(value)}` }),
  query: (value) => ({ path: `/?q=${escaped(value)}` }),
  header: (value) => ({ headers: { referer: value.replace(/[^ -~]/g, '').trim() } }),
  cookie: (value) => ({ headers: { cookie: `theme=dark; q=${escaped(value)}` } }),
  form: (value) => post('application/x-www-form-urlencoded', `q=${escaped(value)}`),
  JSON: (value) => post('application/json', JSON.stringify({ order: { notes: [value] } })),
  XML: (value) => post('application/xml', `<q><![CDATA[${value}]]></q>`),
  multipart: (value) => multipart('name="q"', value),
};

const REQUESTS: readonly (readonly [name: string, request: Request])[] = [
  ...VALUES.flatMap((value) =>
    Object.entries(CARRIERS).map(
      ([name, carry]) => [`${JSON.stringify(value)} in ${name}`, carry(value)] as const,
    ),
  ),
  ['a method (911)', { method: 'PROPFIND' }],
  ['a scanner (913)', { headers: { 'user-agent': 'sqlmap/1.0' } }],
  ['an extension (920)', { path: '/site.bak' }],
  ['a content type (920)', post('text/csv', 'a,b')],
  ['a charset of a part (922)', multipart('name="q"\r\nContent-Type: text/plain; charset=utf-7', 'a')],
  ['a restricted file (930)', { path: '/.git/config' }],
  ['an ordinary upload', multipart('name="file"; filename="a.txt"', '<script>alert(1)</script>')],
  ['an uploaded script (933)', multipart('name="file"; filename="a.php"', 'a')],
  ['malformed JSON', post('application/json', '{"a":')],
  ['an empty POST', { method: 'POST', body: '' }],
];

/** Inspectors have a low priority, so the default deadline is too short for a loaded machine. */
const PATIENT = { engine: { workers: 1, waf: { timeout: '50s' } } };

const LEVELS = [1, 2];
const BROWSER = { 'user-agent': 'Mozilla/5.0', accept: '*/*' };
const CASES = LEVELS.flatMap((level) =>
  REQUESTS.map(([name, request]) => ({
    name: `level ${level}, ${name}`,
    request: { ...request, host: `level-${level}.test`, headers: { ...BROWSER, ...request.headers } },
  })),
);

const RECOMMENDED = 'Include /etc/nginx/modsecurity/modsecurity.conf';
const BLOCK = `${RECOMMENDED}\nSecRuleEngine On`;
/** Each is the `modsecurity-snippet` of an Ingress with the Core Rule Set. */
const SNIPPETS = [
  RECOMMENDED,
  BLOCK,
  'SecRuleEngine On',
  `SecRuleEngine On\n${RECOMMENDED}`,
  `${BLOCK}\nSecRuleRemoveById 942100 949110`,
  `${BLOCK}\nSecRuleRemoveByTag attack-xss\nSecRuleUpdateTargetById 942100 "!ARGS:q"`,
  `${BLOCK}\nSecAction "id:900200,phase:1,nolog,pass,t:none,setvar:\\'tx.allowed_methods=GET POST DELETE\\'"`,
  `${BLOCK}\nSecAction "id:900000,phase:1,nolog,pass,setvar:tx.paranoia_level=3"`,
  `${BLOCK}\nSecRequestBodyNoFilesLimit 400000`,
  `${BLOCK}\nSecRule REQUEST_URI "@beginsWith /open" "id:1,phase:1,pass,nolog,ctl:ruleEngine=Off"`,
  String.raw`SecRuleEngine On
SecRule &REQUEST_HEADERS:X-Door \"@eq 0\" \"log,deny,id:106,status:401,msg:\'No door\'\"
SecRule REQUEST_HEADERS:X-Door \"@rx ^(?!front).*$\" \"log,deny,id:107,status:402,msg:\'Wrong door\'\"`,
];
const SQL = "1' or '1'='1";
const INGRESS_REQUESTS: readonly (readonly [name: string, request: Request])[] = [
  ['an ordinary request', { path: '/?q=shoes' }],
  ['punctuation', { path: '/?q=a%3Bb' }],
  ['SQL in the query', { path: `/?q=${escaped(SQL)}` }],
  ['SQL below /open', { path: `/open?p=${escaped(SQL)}` }],
  ['a script in the query', { path: `/?p=${escaped('<script>alert(1)</script>')}` }],
  ['SQL in a form', post('application/x-www-form-urlencoded', `p=${escaped(SQL)}`)],
  ['SQL in JSON', post('application/json', JSON.stringify({ p: SQL }))],
  ['malformed JSON', post('application/json', '{"a":')],
  ['a method', { method: 'DELETE' }],
  ['the right header', { headers: { 'x-door': 'front' } }],
  ['a wrong header', { headers: { 'x-door': 'back' } }],
];
const INGRESS_CASES = SNIPPETS.flatMap((snippet, index) =>
  INGRESS_REQUESTS.map(([name, request]) => ({
    name: `${JSON.stringify(snippet)}, ${name}`,
    request: { ...request, host: `snippet-${index}.test`, headers: { ...BROWSER, ...request.headers } },
  })),
);

const distinct = (rules: readonly number[]): readonly number[] => [...new Set(rules)].sort((a, b) => a - b);

function backend(request: IncomingMessage, response: ServerResponse): void {
  request.resume().on('end', () => response.end());
}

const sendTo = async (port: number, request: FixtureRequest): Promise<number> =>
  (await sendRequest(port, request)).status;

async function observeNginx(): Promise<readonly Verdict[]> {
  const [port = 0, backendPort = 0] = await freePorts(2);
  const server = createServer(backend).listen(backendPort, '127.0.0.1');
  const directory = new TemporaryDirectory();
  const log = directory.write('error.log', '');
  const servers = [
    ...LEVELS.map((level) => [`level-${level}`, modSecurityDirectives(directory.path, level)]),
    ...SNIPPETS.map((snippet, index) => [`snippet-${index}`, ingressDirectives(directory.path, snippet)]),
  ].map(
    ([name = '', directives = '']) => `server { listen 127.0.0.1:${port}; server_name ${name}.test;
      location / { ${directives} proxy_pass http://127.0.0.1:${backendPort}; } }`,
  );
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (kind) => `${kind}_temp_path ${directory.path};`,
  );
  const configuration = `${MODSECURITY_MODULES} daemon off; master_process off; pid ${directory.at('pid')};
    error_log ${log} info; events {} http { access_log off; ${temporary.join(' ')} ${servers.join('\n')} }`;
  const nginx = spawn('nginx', ['-p', directory.path, '-c', directory.write('nginx.conf', configuration)], {
    stdio: 'inherit',
  });
  try {
    await once(nginx, 'spawn');
    await until(() => sendTo(port, { host: 'level-1.test' }).then(Boolean, () => false), 50);
    const verdicts: Verdict[] = [];
    for (const { request } of [...CASES, ...INGRESS_CASES]) {
      const start = readFileSync(log, 'latin1').length;
      const status = await sendTo(port, request);
      const ids = readFileSync(log, 'latin1')
        .slice(start)
        .matchAll(/\[line "\d+"\] \[id "(\d+)"\]/g);
      verdicts.push({ status, rules: distinct(Array.from(ids, ([, id]) => Number(id))) });
    }
    return verdicts;
  } finally {
    nginx.kill();
    server.close();
    directory.remove();
  }
}

/** By the index of the case. */
const suggestions = new Map<number, string | undefined>();

async function observeGateway(protocol: ClientProtocol, isHttp2: boolean): Promise<readonly Verdict[]> {
  const fixture = new AccessFixture(protocol);
  fixture.service('app', backend);
  for (const paranoiaLevel of LEVELS) {
    fixture.route(`level-${paranoiaLevel}`);
    fixture.traffic(`level-${paranoiaLevel}`, { waf: { paranoiaLevel } });
  }
  await fixture.start(1, PATIENT);
  const findingOf = async (id: string): Promise<WafEvent | undefined> => {
    const response = await fetch(`http://127.0.0.1:${fixture.managementPort}/trickster/waf?id=${id}`);
    return ((await response.json()) as WafEvent[])[0];
  };
  const send = async (request: FixtureRequest, id: string): Promise<number> =>
    (await fixture.send({ ...request, isHttp2, headers: { ...request.headers, 'x-request-id': id } })).status;
  try {
    const statuses: number[] = [];
    for (const [index, { request }] of CASES.entries()) statuses.push(await send(request, `case-${index}`));
    // Findings arrive in order, so all others are there before this one.
    await send({ host: 'level-1.test', method: 'PROPFIND' }, 'last');
    await until(async () => (await findingOf('last')) !== undefined, 50);
    const verdicts: Verdict[] = [];
    for (const [index, status] of statuses.entries()) {
      const { matches = [], exclusion } = (await findingOf(`case-${index}`)) ?? {};
      if (status !== 200) suggestions.set(index, exclusion);
      verdicts.push({ status, rules: distinct(matches.map(({ rule }) => rule)) });
    }
    return verdicts;
  } finally {
    await fixture.stop();
  }
}

let [passed, failed] = [0, 0];

function compare(name: string, wanted: unknown, actual: unknown): void {
  if (isDeepStrictEqual(actual, wanted)) passed++;
  else {
    failed++;
    console.log(`FAIL ${name}: expected ${JSON.stringify(wanted)}, got ${JSON.stringify(actual)}`);
  }
}

/** Each refused request must pass a policy that has only the exclusion suggested for it. */
async function checkSuggestions(): Promise<void> {
  const fixture = new AccessFixture();
  fixture.service('app', backend);
  const refused = [...CASES.entries()].filter(([index]) => suggestions.has(index));
  for (const [index, { request }] of refused) {
    const exclusion = { ...(parse(suggestions.get(index) ?? '{}') as object), host: `case-${index}.test` };
    fixture.route(`case-${index}`);
    const paranoiaLevel = Number(/\d/.exec(request.host)?.[0]);
    fixture.traffic(`case-${index}`, { waf: { paranoiaLevel, exclusions: [exclusion] } });
  }
  await fixture.start(1, PATIENT);
  try {
    for (const [index, { name, request }] of refused) {
      const { status } = await fixture.send({ ...request, host: `case-${index}.test` });
      const exclusion = suggestions.get(index);
      compare(`${name} with ${exclusion ?? 'no exclusion'}`, 200, exclusion && status);
    }
  } finally {
    await fixture.stop();
  }
}

async function compareIngresses(verdicts: readonly Verdict[]): Promise<void> {
  const fixture = new IngressFixture();
  const service = fixture.service('app', backend);
  for (const [index, snippet] of SNIPPETS.entries()) {
    const annotations = {
      'enable-modsecurity': true,
      'enable-owasp-core-rules': true,
      'modsecurity-snippet': snippet,
    };
    fixture.ingress(`snippet-${index}`, JSON.stringify(annotations), { service });
  }
  await fixture.start({ isMigrated: false });
  try {
    for (const [index, { name, request }] of INGRESS_CASES.entries())
      compare(name, verdicts[index]?.status, await sendTo(fixture.ports.http, request));
  } finally {
    await fixture.stop();
  }
}

const observed = await observeNginx();
const expected = observed.slice(0, CASES.length);
const groups = distinct(expected.flatMap(({ rules }) => rules.map((rule) => Math.floor(rule / 1000))));
const refused = expected.filter(({ status }) => status !== 200).length;
console.log(`nginx refuses ${refused} of ${CASES.length} requests, with the rule groups ${groups.join(' ')}`);
const protocols: (readonly [string, ClientProtocol, boolean])[] = [
  ['HTTP/1.1', 'TCP', false],
  ['HTTP/2', 'TCP', true],
];
if (canServeHttp3()) protocols.push(['HTTP/3', 'HTTP/3', false]);
for (const [title, protocol, isHttp2] of protocols)
  for (const [index, verdict] of (await observeGateway(protocol, isHttp2)).entries())
    compare(`${title}, ${CASES[index]?.name ?? ''}`, expected[index], verdict);
await checkSuggestions();
await compareIngresses(observed.slice(CASES.length));
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
