/**
 * Sends irregular requests and responses through nginx, HAProxy and the gateway. What both peers serve, the gateway must
 * serve in regular form, or refuse with a documented cause that the variation names. Then attempts to smuggle requests
 * past nginx, HAProxy and Varnish in front of the gateway.
 *
 * `STRESS_SEED` selects the combinations, and `STRESS_MESSAGES` their number. `DIST` tests another build.
 */
import { readFileSync } from 'node:fs';
import { Dice } from '../support/seeded-random.js';
import { RecordingBackend } from './backend.js';
import { IMPATIENT_MS, PATIENT_MS, type Reply, sendHttp1, sendHttp2 } from './clients.js';
import { type Gateway, type Ports, Proxies } from './proxies.js';
import { ATTACKS, checkAttack } from './smuggling.js';
import {
  BODY,
  HTTP2_REQUEST,
  http2Variations,
  REQUEST,
  requestVariations,
  RESPONSE,
  responseVariations,
  type Variation,
  withCombinations,
} from './variations.js';

const MANUAL_PAGE = 'docs/reference/irregular-messages.md';
const SEED = Number(process.env['STRESS_SEED'] ?? 1);
const COMBINATIONS = Number(process.env['STRESS_MESSAGES'] ?? 300);

/** A start line, and header lines that end in CRLF. A path holds only what RFC 3986 leaves no doubt about. */
const REGULAR_HEAD =
  /^(?:[!-~]+ (?:\*|\/[!-[\]-~]*?)(?:\?[!-~\x80-\xff]*)? HTTP\/1\.1|HTTP\/1\.1 \d{3} [ -~]*)(?:\r\n[\w!#$%&'*+.^`|~-]+:[^\0\r\n]*)*$/;
const FRAMING_LINES = /^(?:content-length|transfer-encoding):/gim;

interface Proxy extends Ports {
  readonly backend: RecordingBackend;
}

/** Resolves with the head that the proxy has forwarded, or with undefined if it has not served the message. */
type Send<Parts> = (parts: Partial<Parts>, proxy: Proxy, waitMs: number) => Promise<string | undefined>;

async function forwardedBy(
  { backend }: Proxy,
  send: () => Promise<Reply | undefined>,
): Promise<string | undefined> {
  backend.response = undefined;
  backend.seen.length = 0;
  const reply = await send();
  return reply?.status === 200 ? backend.seen.findLast(({ body }) => body === BODY)?.head : undefined;
}

const sendRequest: Send<typeof REQUEST> = (parts, proxy, waitMs) =>
  forwardedBy(proxy, () => sendHttp1(proxy.http1, Object.values({ ...REQUEST, ...parts }).join(''), waitMs));

const sendHttp2Request: Send<typeof HTTP2_REQUEST> = (parts, proxy, waitMs) => {
  const fields = Object.values({ ...HTTP2_REQUEST, ...parts }).flat();
  return forwardedBy(proxy, () => sendHttp2(proxy.http2, { fields, body: BODY }, waitMs));
};

const sendResponse: Send<typeof RESPONSE> = async (parts, { backend, http1 }, waitMs) => {
  const response = { ...RESPONSE, ...parts };
  backend.response = Object.values(response).join('');
  const reply = await sendHttp1(http1, 'GET / HTTP/1.1\r\nHost: a.test\r\n\r\n', waitMs);
  return reply?.status === Number.parseInt(response.status, 10) && reply.body === BODY
    ? reply.head
    : undefined;
};

let [passed, failed] = [0, 0];

function record(subject: string, problem: string | undefined): void {
  if (problem === undefined) passed++;
  else {
    failed++;
    console.log(`${subject}\n  ${problem}`);
  }
}

class Comparison {
  /** The causes with which the gateway has refused what both peers serve. */
  readonly differences = new Set<string>();
  readonly #gateway: Gateway & Proxy;
  readonly #peers: readonly Proxy[];

  constructor(gateway: Gateway & Proxy, peers: readonly Proxy[]) {
    this.#gateway = gateway;
    this.#peers = peers;
  }

  async run<Parts>(title: string, variations: readonly Variation<Parts>[], send: Send<Parts>): Promise<void> {
    const all = [...this.#peers, this.#gateway];
    for (const proxy of all)
      record(`${title}: the regular one`, (await send({}, proxy, PATIENT_MS)) ? undefined : 'is not served');
    const served = all.map(() => 0);
    for (const variation of variations) {
      const heads = await Promise.all(this.#peers.map((peer) => send(variation.parts, peer, IMPATIENT_MS)));
      const isDue = variation.must === 'serve' || heads.every(Boolean);
      const toGateway = () => send(variation.parts, this.#gateway, isDue ? PATIENT_MS : IMPATIENT_MS);
      const head = await toGateway();
      for (const [at, one] of [...heads, head].entries()) if (one) served[at] = (served[at] ?? 0) + 1;
      let problem = head === undefined ? undefined : problemOfServed(variation, head);
      if (head === undefined && isDue && variation.must !== 'refuse')
        problem = await this.#problemOfRefused(variation, toGateway);
      record(`${title}: ${JSON.stringify(variation.parts).slice(0, 300)}`, problem);
    }
    const [nginx, haproxy, gateway] = served;
    console.log(
      `Of ${variations.length} ${title}, nginx serves ${nginx}, HAProxy ${haproxy} and the gateway ${gateway}.`,
    );
  }

  /** Sends the message again, to see which cause it counts. */
  async #problemOfRefused(
    { mayRefuse = [] }: Variation<unknown>,
    send: () => Promise<unknown>,
  ): Promise<string | undefined> {
    const before = await this.#gateway.counts('trickster_failures_total');
    await send();
    const after = await this.#gateway.counts('trickster_failures_total');
    const causes = [...after].filter(([cause, count]) => count !== before.get(cause)).map(([cause]) => cause);
    const cause = mayRefuse.find((one) => causes.includes(one));
    if (cause === undefined) return `must be served, but is refused with ${causes.join() || 'no cause'}`;
    this.differences.add(cause);
    return undefined;
  }
}

function problemOfServed({ must }: Variation<unknown>, head: string): string | undefined {
  if (must === 'refuse') return 'must be refused, but is served';
  const isRegular = REGULAR_HEAD.test(head) && head.match(FRAMING_LINES)?.length === 1;
  return isRegular ? undefined : `is forwarded as ${JSON.stringify(head)}`;
}

async function smuggle(name: string, port: number, gateway: Gateway & Proxy): Promise<void> {
  const connections = async (): Promise<number> =>
    [...(await gateway.counts('trickster_proxy_accepted_connections_total')).values()].reduce(
      (a, b) => a + b,
      0,
    );
  const before = await connections();
  for (const attack of ATTACKS)
    record(`behind ${name}: ${JSON.stringify(attack)}`, await checkAttack(attack, port, gateway.backend));
  const opened = (await connections()) - before;
  console.log(`Behind ${name}, ${ATTACKS.length} attacks and their canaries share ${opened} connections.`);
  record(
    `behind ${name}`,
    opened > 0 && opened < ATTACKS.length ? undefined : 'clients share no connections',
  );
}

const proxies = new Proxies();
const backends: RecordingBackend[] = [];

async function withBackend<Started>(start: (backend: number) => Promise<Started>) {
  const backend = new RecordingBackend();
  backends.push(backend);
  return { ...(await start(await backend.start())), backend };
}

try {
  console.log(`STRESS_SEED=${SEED}`);
  const dice = new Dice(SEED);
  const gateway = await withBackend((port) => proxies.gateway(port));
  const peers = [
    await withBackend((port) => proxies.nginx(port)),
    await withBackend((port) => proxies.haproxy(port)),
  ];
  const comparison = new Comparison(gateway, peers);
  await comparison.run(
    'requests',
    withCombinations(requestVariations(dice), COMBINATIONS, dice),
    sendRequest,
  );
  await comparison.run(
    'HTTP/2 requests',
    withCombinations(http2Variations(dice), COMBINATIONS / 3, dice),
    sendHttp2Request,
  );
  await comparison.run(
    'responses',
    withCombinations(responseVariations(dice), COMBINATIONS, dice),
    sendResponse,
  );
  const page = readFileSync(new URL(`../../${MANUAL_PAGE}`, import.meta.url), 'utf8');
  for (const cause of comparison.differences)
    record(
      cause,
      page.includes(`\`${cause}\``) ? undefined : `is not among the differences in ${MANUAL_PAGE}`,
    );

  gateway.backend.response = undefined;
  const unread = await checkAttack(
    'GET /hidden HTTP/1.1\r\nHost: a.test\r\n\r\n',
    gateway.http1,
    gateway.backend,
  );
  record('a request that no proxy has read', unread === undefined ? 'is not noticed' : undefined);
  await smuggle('nginx', (await proxies.nginx(gateway.http1, true)).http1, gateway);
  await smuggle('HAProxy', (await proxies.haproxy(gateway.http1, true)).http1, gateway);
  await smuggle('Varnish', await proxies.varnishInFront(gateway.http1), gateway);
} finally {
  await proxies.stop();
  for (const backend of backends) await backend.stop();
}
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
