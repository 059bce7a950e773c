/** The messages of the comparison: a regular one in named parts, and variations that each replace some of those parts. */
import type { RequestFault, ResponseFault } from '../../src/shared/causes/message-causes.js';
import type { Dice } from '../support/seeded-random.js';

export type Fault = RequestFault | ResponseFault;

export interface Variation<Parts> {
  readonly parts: Partial<Parts>;
  /** The causes with which the gateway may refuse it although both peers serve it. */
  readonly mayRefuse?: readonly Fault[];
  /** Whatever the peers do. */
  readonly must?: 'serve' | 'refuse';
}

export const BODY = 'hello';
const CHUNKED = 'Transfer-Encoding: chunked\r\n';
const LENGTH = 'Content-Length: 5\r\n';

/** In the order of the wire. */
export const REQUEST = {
  before: '',
  method: 'POST',
  gap: ' ',
  path: '/a',
  query: '',
  secondGap: ' ',
  version: 'HTTP/1.1',
  lineEnd: '\r\n',
  host: 'Host: a.test\r\n',
  header: 'Accept: */*\r\n',
  connection: '',
  framing: LENGTH,
  emptyLine: '\r\n',
  body: BODY,
};

export const RESPONSE = {
  before: '',
  version: 'HTTP/1.1',
  gap: ' ',
  status: '200',
  reason: ' OK',
  lineEnd: '\r\n',
  header: 'Content-Type: text/plain\r\n',
  connection: '',
  framing: LENGTH,
  emptyLine: '\r\n',
  body: BODY,
};

/** Each part is a list of names and values. */
export const HTTP2_REQUEST = {
  method: [':method', 'POST'],
  scheme: [':scheme', 'http'],
  path: [':path', '/a'],
  authority: [':authority', 'a.test'],
  header: ['accept', '*/*'],
  framing: ['content-length', '5'],
};

type Request = typeof REQUEST;
type Response = typeof RESPONSE;
type Http2Request = typeof HTTP2_REQUEST;
type Rule = Omit<Variation<unknown>, 'parts'>;

const NEVER: Rule = { must: 'refuse' };
const ALWAYS: Rule = { must: 'serve' };
const unless = (...mayRefuse: Fault[]): Rule => ({ mayRefuse });

function each<Part extends string, Value>(
  part: Part,
  values: readonly Value[],
  rule: Rule = {},
): Variation<Record<Part, Value>>[] {
  return values.map((value) => ({ parts: { [part]: value } as Record<Part, Value>, ...rule }));
}

function lines(name: string, values: readonly string[]): string[] {
  return values.map((value) => `${name}: ${value}\r\n`);
}

function chunked(bodies: readonly string[], rule: Rule = {}, framing = CHUNKED) {
  return bodies.map((body) => ({ parts: { framing, body }, ...rule }));
}

function chunks({
  size = '5\r\n',
  dataEnd = '\r\n',
  last = '0\r\n',
  trailer = '',
  end = '\r\n',
} = {}): string {
  return size + BODY + dataEnd + last + trailer + end;
}

function codings(framings: readonly string[], rule: Rule = {}) {
  return framings.flatMap((framing) => chunked([chunks()], rule, framing));
}

/** Every ASCII character but letters and digits, and some bytes above 127. */
function bytesOf(dice: Dice): string[] {
  const codes = [...Array.from({ length: 128 }, (_, code) => code), 0x85, 0xa0, 0xff, 128 + dice.roll(128)];
  return codes.map((code) => String.fromCharCode(code)).filter((byte) => !/[a-z\d]/i.test(byte));
}

const endsLine = (byte: string): boolean => '\0\r\n'.includes(byte);
const isToken = (byte: string): boolean => /[!#$%&'*+.^_`|~-]/.test(byte);

function ruleInTarget(byte: string): Rule {
  if (byte === '\\' || byte > '\x7f') return ALWAYS;
  return byte <= ' ' || byte === '#' || byte === '\x7f' ? unless('target-invalid') : {};
}

const PATHS = [
  '//a',
  '/a//b',
  '/a/./b',
  '/a/../b',
  '/a;b=c',
  '/%41',
  '/a%2Fb',
  '/a%5Cb',
  '/%',
  '/%zz',
  '/%00',
  '/%FF',
];
const TRAVERSALS = ['/a\\..\\b', '/a%5C..%5Cb', '/a\\b/../c'];
const QUERIES = [
  '?',
  '??',
  '?a=%',
  '?a=%00',
  '?a=/../b',
  '?a=CORP\\ann',
  '?a=\\..\\',
  '?a={"b":"\\""}',
  '?a=M\xc3\xbc',
];
const HOSTS = ['A.TEST', 'a.test.', 'a.test:', 'a.test:80', 'a_b.test', '[::1]', '[::1]:80', '127.0.0.1', ''];
const BAD_HOSTS = [
  'u@a.test',
  'a.test:x',
  'a.test:1:2',
  'a.test:123456',
  'a,b',
  '[::1',
  '::1',
  'm\xc3\xbc.test',
  'a/b',
];

const HEADERS = [
  ...[
    'X:y\r\n',
    'X:\r\n',
    'X: \t y \t\r\n',
    'X: y\n',
    'X: y\r\nX: z\r\n',
    'x_y: z\r\n',
    `X: ${'y'.repeat(3000)}\r\n`,
  ],
  ...['X : y\r\n', 'X\r\n', ': y\r\n', 'X: y\r\n z\r\n', 'X: y\n\tz\n', ' X: y\r\n', 'X: y\r\n'.repeat(90)],
  ...lines('Date', ['yesterday']),
  ...lines('Trailer', ['X']),
];
const CONNECTIONS = [
  ...lines('Connection', [
    'close',
    'Keep-Alive',
    'close;',
    'keep alive',
    '',
    ',',
    '"close"',
    'close, close',
    'X',
  ]),
  ...lines('Keep-Alive', ['300', 'timeout=x']),
  ...lines('Proxy-Connection', ['keep-alive']),
  ...lines('Upgrade', ['h2', 'h2,h2c']),
];
const LENGTHS = [
  ...lines('Content-Length', ['05', `${'0'.repeat(19)}5`, '5 ', '\t5', '+5', '5.0', '0x5', '5, 5', '5,', '']),
  ...['content-length:5\r\n', 'Content-Length: 5\n', LENGTH + LENGTH, 'Content-Length:\r\n 5\r\n'],
];
const CONFLICTS = [
  `${LENGTH}Content-Length: 4\r\n`,
  `Content-Length: 4\r\n${LENGTH}`,
  'Content-Length: 5, 4\r\n',
];
const CODINGS = [
  ...lines('Transfer-Encoding', ['CHUNKED', 'chunked ', '\tchunked', 'chunked,', ',chunked', '"chunked"']),
  ...['Transfer-Encoding: chunked\n', 'Transfer-Encoding:\r\n chunked\r\n'],
];
const OTHER_CODINGS = [
  ...lines('Transfer-Encoding', [
    'chunked, chunked',
    'gzip, chunked',
    'identity, chunked',
    'chunked, identity',
  ]),
  CHUNKED + CHUNKED,
];
const SIZES = [
  '5 ',
  '5\t',
  '5    ',
  '005',
  '0000000000000005',
  '5;a',
  '5;a="b c"',
  '5 ;a',
  '5; a',
  '5;',
  ' 5',
  '+5',
  '0x5',
];
const CHUNKS = [
  ...SIZES.map((size) => chunks({ size: `${size}\r\n` })),
  ...['000', '0 ', '0;a'].map((last) => chunks({ last: `${last}\r\n` })),
  ...['X: y', 'X:', 'Content-Length: x', CHUNKED.trim(), 'Host: b'].map((line) =>
    chunks({ trailer: `${line}\r\n` }),
  ),
  '2\r\nhe\r\n3\r\nllo\r\n0\r\n\r\n',
];
const LF_CHUNKS = [
  { size: '5\n' },
  { size: '5;a\n' },
  { dataEnd: '\n' },
  { last: '0\n' },
  { trailer: 'X: y\n' },
  { end: '\n' },
].map(chunks);
const LONG_SIZE = chunks({ size: `${'0'.repeat(19)}5\r\n` });
const BAD_TRAILERS = ['X : y\r\n', 'X\r\n', 'X: y\r\n z\r\n'].map((trailer) => chunks({ trailer }));

export function requestVariations(dice: Dice): Variation<Request>[] {
  const upgrades = ['TLS/1.2', 'h2c', 'unknown'].map((name) => `Connection: Upgrade\r\nUpgrade: ${name}\r\n`);
  return [
    ...each('before', ['\r\n', '\n', '\r\n\r\n\r\n', ' ']),
    ...each('method', ['GET', 'PUT', 'DELETE', 'OPTIONS', 'PROPFIND', 'M-SEARCH', 'A_B', 'post']),
    ...each('method', ['M'.repeat(33)], unless('method-too-long')),
    ...each('gap', ['  ', '\t']),
    ...each('path', [...PATHS, 'http://a.test/b', 'HTTP://a.test', 'http://a.test:80/b\\c', 'a', '*']),
    ...each('path', TRAVERSALS, unless('path-backslash-traversal')),
    ...each('path', ['https://a.test/b'], unless('target-https-on-cleartext')),
    ...each('path', ['ftp://a.test/b'], unless('target-invalid')),
    ...each('query', QUERIES, ALWAYS),
    ...each('secondGap', ['  ', '\t']),
    ...each('version', [
      'HTTP/1.0',
      'HTTP/1.2',
      'HTTP/1.10',
      'HTTP/01.1',
      'HTTP/2.0',
      'http/1.1',
      'HTTP/1.1 ',
    ]),
    ...each('lineEnd', ['\n', '\r\r\n']),
    ...each('host', [...lines('Host', HOSTS), '', 'host:a.test\n', 'Host: a.test\r\n'.repeat(2)]),
    ...each('host', lines('Host', BAD_HOSTS), unless('host-invalid')),
    ...each('header', [
      ...HEADERS,
      ...lines('Expect', ['100-continue', 'other', '']),
      ...lines('TE', ['gzip']),
    ]),
    ...each('connection', [...CONNECTIONS, ...upgrades]),
    ...each('framing', LENGTHS),
    ...each('framing', CONFLICTS, NEVER),
    ...each('emptyLine', ['\n']),
    ...codings(CODINGS),
    ...codings([...OTHER_CODINGS, LENGTH + CHUNKED, CHUNKED + LENGTH], NEVER),
    ...chunked(CHUNKS),
    ...chunked(LF_CHUNKS, NEVER),
    ...chunked([LONG_SIZE], unless('chunk-invalid')),
    ...chunked(BAD_TRAILERS, unless('header-name-invalid', 'header-folded')),
    ...bytesOf(dice).flatMap((byte) => [
      ...each('method', [`A${byte}B`]),
      ...each('path', [`/a${byte}b`], ruleInTarget(byte)),
      ...each('query', [`?a=b${byte}c`], ruleInTarget(byte)),
      ...each('host', [`Host: a${byte}b\r\n`], /[-._]/.test(byte) ? {} : unless('host-invalid')),
      ...each('header', [`X${byte}Y: z\r\n`], isToken(byte) || byte === ':' ? {} : NEVER),
      ...each('header', [`Cookie: a=b${byte}c\r\n`], endsLine(byte) ? NEVER : {}),
      ...chunked([chunks({ size: `5;a${byte}b\r\n` })], endsLine(byte) ? NEVER : {}),
    ]),
  ];
}

export function responseVariations(dice: Dice): Variation<Response>[] {
  const interims = [
    'HTTP/1.1 100 Continue\r\n\r\n',
    'HTTP/1.1 100 Continue\n\n',
    'HTTP/1.1 102 Processing\r\n\r\n',
  ];
  return [
    ...each('before', ['\r\n', '\n', ' ', ...interims]),
    ...each('version', ['HTTP/1.0', 'HTTP/1.2', 'HTTP/2.0', 'HTTP/2', 'HTTP/0.9', 'HTTP/1.10', 'http/1.1']),
    ...each('gap', ['  ', '\t']),
    ...each('status', ['201', '299', '404', '599', '600', '999', '0200', '2000', '200.1']),
    ...each('reason', ['', ' ', '  OK', '\tOK', 'OK', ' OK ', ` ${'O'.repeat(500)}`]),
    ...each('lineEnd', ['\n', '\r\r\n']),
    ...each('header', [...HEADERS, ...lines('Host', ['a', 'a b']), ...lines('Set-Cookie', ['a=b,c;;'])]),
    ...each('connection', CONNECTIONS),
    ...each('framing', [...LENGTHS, '', ...lines('Transfer-Encoding', ['identity', 'binary', ''])]),
    ...each('framing', CONFLICTS, NEVER),
    ...each('emptyLine', ['\n']),
    ...each('body', [`${BODY}\r\n`]),
    ...codings([...CODINGS, LENGTH + CHUNKED, CHUNKED + LENGTH, `Content-Length: 15\r\n${CHUNKED}`]),
    ...codings(OTHER_CODINGS, unless('response-transfer-encoding-unsupported')),
    ...chunked([...CHUNKS, ...LF_CHUNKS]),
    ...chunked([LONG_SIZE], unless('response-chunk-invalid')),
    ...chunked(BAD_TRAILERS),
    ...bytesOf(dice).flatMap((byte) => [
      ...each('reason', [` O${byte}K`]),
      ...each('header', [`X${byte}Y: z\r\n`]),
      ...each('header', [`X: y${byte}z\r\n`], endsLine(byte) ? NEVER : {}),
      ...chunked(
        [chunks({ size: `5;a${byte}b\r\n` })],
        endsLine(byte) ? unless('response-chunk-invalid') : {},
      ),
    ]),
  ];
}

export function http2Variations(dice: Dice): Variation<Http2Request>[] {
  const named = (name: string, values: readonly string[]): string[][] => values.map((value) => [name, value]);
  const headers = [
    ['x', ''],
    ['x', ' y '],
    ['X', 'y'],
    ['te', 'trailers'],
    ['te', 'gzip'],
    ['expect', 'other'],
  ];
  return [
    ...each('method', named(':method', ['GET', 'PROPFIND', 'post'])),
    ...each('scheme', [[], ...named(':scheme', ['https', 'HTTP'])]),
    ...each('scheme', named(':scheme', ['ftp']), unless('target-invalid')),
    ...each('path', named(':path', [...PATHS, 'a', '*', '', 'http://a.test/b'])),
    ...each('path', named(':path', TRAVERSALS), unless('path-backslash-traversal')),
    ...each(
      'path',
      named(
        ':path',
        QUERIES.map((query) => `/a${query}`),
      ),
      ALWAYS,
    ),
    ...each('authority', [[], ['host', 'a.test'], ...named(':authority', HOSTS)]),
    ...each('authority', named(':authority', BAD_HOSTS), unless('host-invalid')),
    ...each('header', [...headers, ['cookie', 'a=b', 'cookie', ''], ['host', 'a.test'], ['host', 'b.test']]),
    ...each(
      'header',
      [
        ['connection', 'close'],
        ['keep-alive', '5'],
        ['transfer-encoding', 'chunked'],
      ],
      NEVER,
    ),
    ...each('framing', [[], ...named('content-length', ['05', `${'0'.repeat(19)}5`, '+5', '5, 5'])]),
    ...each('framing', named('content-length', ['4', '6']), NEVER),
    ...bytesOf(dice).flatMap((byte) => [
      ...each('path', named(':path', [`/a${byte}b`, `/a?b=c${byte}d`]), ruleInTarget(byte)),
      ...each('header', [[`x${byte}y`, 'z']], isToken(byte) ? {} : NEVER),
      ...each('header', [['cookie', `a=b${byte}c`]], endsLine(byte) ? NEVER : {}),
    ]),
  ];
}

/** Every variation alone, and then `count` combinations of up to three that change different parts. */
export function withCombinations<Parts>(
  variations: readonly Variation<Parts>[],
  count: number,
  dice: Dice,
): Variation<Parts>[] {
  // A part is drawn first, so that the parts with hundreds of variations do not crowd out the others.
  const groups = [...Map.groupBy(variations, ({ parts }) => Object.keys(parts).join()).values()];
  const draw = (): Variation<Parts>[] => {
    const group = groups[dice.roll(groups.length)] ?? [];
    return group.slice(dice.roll(group.length)).slice(0, 1);
  };
  const combinations = Array.from({ length: count }, () => [...draw(), ...draw(), ...draw()].reduce(combine));
  return [...variations, ...combinations];
}

/** A combination keeps no `must`, because one part can change the meaning of another. */
function combine<Parts>(first: Variation<Parts>, second: Variation<Parts>): Variation<Parts> {
  const isApart = Object.keys(second.parts).every((part) => !(part in first.parts));
  if (!isApart || first.must === 'refuse' || second.must === 'refuse') return first;
  return {
    parts: { ...first.parts, ...second.parts },
    mayRefuse: [...(first.mayRefuse ?? []), ...(second.mayRefuse ?? [])],
  };
}
