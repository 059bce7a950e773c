/**
 * Open flows of every kind outlast every edit. Each edit has a site of its own, so that one wait for the gateway's grace
 * period covers them all. EDITS is a regular expression that selects edits by title.
 */
import { expect } from 'chai';

import { messageOf } from '../../../src/shared/util/errors.js';
import { describeNeeding } from '../../support/prerequisites.js';
import { type Edit, EDITS } from '../../support/settings/edits.js';
import type { Flow } from '../../support/settings/flow.js';
import { DOWNLOAD_BYTES, type Verb } from '../../support/settings/pods.js';
import {
  faultsAmong,
  hasPrerequisites,
  inParallel,
  PATIENCE_MS,
  PREREQUISITES,
  SiteGateway,
} from '../../support/settings/site-gateway.js';
import type { Site } from '../../support/settings/site.js';
import { type Kind, KINDS, TUNNELS } from '../../support/settings/traffic-kinds.js';
import { waitFor } from '../../support/until.js';

const FLOWS: readonly (readonly [Kind, Verb])[] = [
  ...[...TUNNELS, 'grpc' as const].map((kind) => [kind, 'echo'] as const),
  ...(['http1', 'http2', 'http3', 'fastcgi'] as const).map((kind) => [kind, 'events'] as const),
  ['ingress', 'download'],
  ...(['http1', 'http2', 'fastcgi'] as const).map((kind) => [kind, 'upload'] as const),
];
/** Its streams are reset when the grace period ends. That shows that the test can see a reset, and has waited long enough. */
const CONTROL = 'the pod is removed';
const SELECTED = [...EDITS].filter(
  ([title]) => title === CONTROL || new RegExp(process.env['EDITS'] ?? '').test(title),
);
/** Well below the idle timeouts of uploads and of QUIC. */
const HEARTBEAT_MS = 10_000;
const UPLOAD_BYTES = 1_000;

const gateway = new SiteGateway();

/** A flow that stays open until `finish`. */
class LongFlow {
  readonly kind: Kind;
  readonly name: string;
  readonly #verb: Verb;
  readonly #flow: Flow;
  #sent = 1;
  #isFinishing = false;

  constructor(site: Site, [kind, verb]: (typeof FLOWS)[number], { client }: Edit) {
    [this.kind, this.#verb, this.name] = [kind, verb, `${kind} ${verb}`];
    const length = verb === 'upload' && { 'content-length': String(UPLOAD_BYTES) };
    this.#flow = gateway.open(site, kind, { ...client, verb, headers: { ...client?.headers, ...length } });
  }

  get isOver(): boolean {
    return this.#flow.isOver;
  }

  /** The gateway may buffer an upload, so no pod confirms it. */
  async opened(): Promise<void> {
    const flow = this.#flow;
    const isOpen = (): boolean => (this.#verb === 'upload' ? flow.isSent : flow.status === 200);
    await waitFor(`the start of ${this.name}`, () => isOpen() || flow.isOver, 10, PATIENCE_MS);
    if (flow.isOver) throw new Error(`${this.name} does not open: ${flow.status} ${flow.body}`);
  }

  /** A UDP session needs none, and a datagram could be lost among thousands. */
  sendHeartbeat(): void {
    if (!this.#isFinishing && this.kind !== 'udp' && this.#flow.status + Number(this.#flow.isSent) > 0)
      this.#send('x');
  }

  /** Whether the flow still carries data, and a transfer arrives whole. */
  async finish(): Promise<boolean> {
    const [flow, verb] = [this.#flow, this.#verb];
    const total = { upload: UPLOAD_BYTES, download: DOWNLOAD_BYTES }[verb as string];
    this.#isFinishing = true;
    this.#send(total === undefined ? '!' : '!'.padStart(total - this.#sent, 'x'));
    if (verb === 'upload') flow.endBody();
    const replies = (): readonly string[] => flow.body.trim().split('\n');
    const hasArrived = (): boolean => {
      if (this.kind === 'udp') return replies().length === 2;
      return verb === 'upload' ? flow.body === `got ${UPLOAD_BYTES}` : flow.body.endsWith('!');
    };
    await waitFor(`the end of ${this.name}`, () => hasArrived() || flow.isOver, 10, PATIENCE_MS / 5);
    if (this.kind === 'udp') return new Set(replies()).size === 1;
    return hasArrived() && (verb !== 'download' || flow.body.length === total);
  }

  close(): void {
    this.#flow.close();
  }

  #send(text: string): void {
    if (this.isOver) return;
    this.#sent += text.length;
    (gateway.pods.writers.get(this.#flow.id) ?? this.#flow.write)(text);
  }
}

describeNeeding(PREREQUISITES, hasPrerequisites)('open flows outlast an edit, with two workers', function () {
  this.timeout(3 * PATIENCE_MS);
  const flows = new Map<string, LongFlow[]>(SELECTED.map(([title]) => [title, []]));
  const ended = new Map<string, string[]>(SELECTED.map(([title]) => [title, []]));
  let heartbeats: NodeJS.Timeout | undefined;

  /** A flow that fails is a finding of its own edit, and stops no other. */
  function forEachEdit(
    step: (title: string, edit: Edit, index: number) => readonly Promise<void>[],
  ): Promise<void> {
    const tasks = SELECTED.map(([title, edit], index) => async () => {
      for (const result of await Promise.allSettled(step(title, edit, index)))
        if (result.status === 'rejected') ended.get(title)?.push(messageOf(result.reason));
    });
    return inParallel(4, tasks);
  }

  before(async () => {
    await gateway.start(2);
    const sites = SELECTED.map(([, { before: prepare }]) => {
      const site = gateway.addSite({ kinds: KINDS });
      prepare?.(site);
      return site;
    });
    expect(faultsAmong(await gateway.apply())).to.deep.equal([]);
    heartbeats = setInterval(() => {
      for (const flow of [...flows.values()].flat()) flow.sendHeartbeat();
    }, HEARTBEAT_MS);
    await forEachEdit((title, edit, index) =>
      FLOWS.filter(([kind]) => edit.kinds?.includes(kind) ?? true).map(async (one) => {
        const flow = new LongFlow(sites[index]!, one, edit);
        flows.get(title)?.push(flow);
        await flow.opened();
      }),
    );

    for (const [index, [, { change }]] of SELECTED.entries()) change(sites[index]!);
    const faults = faultsAmong(await gateway.apply());
    const faulty = new Set(faults.map((fault) => / (s\d+)\b/.exec(fault)?.[1]));
    const mistaken = sites.filter((_, index) => SELECTED[index]?.[1].isMistake).map(({ name }) => name);
    expect([...faulty], faults.join('\n')).to.have.members(mistaken);
    const doomed = SELECTED.flatMap(([title, { ends = [] }]) =>
      flows.get(title)!.filter(({ kind }) => kind !== 'udp' && ends.includes(kind)),
    );
    await waitFor(
      'the end of the grace period',
      () => doomed.every(({ isOver }) => isOver),
      100,
      PATIENCE_MS,
    );

    await forEachEdit((title) =>
      flows.get(title)!.map(async (flow) => {
        if (!(await flow.finish())) ended.get(title)?.push(flow.name);
        flow.close();
      }),
    );
  });

  after(async () => {
    clearInterval(heartbeats);
    for (const flow of [...flows.values()].flat()) flow.close();
    await gateway.stop();
  });

  for (const [title, { ends = [] }] of SELECTED)
    it(ends.length === 0 ? title : `${title}, except for ${ends.join(', ')}`, () => {
      expect(ended.get(title)).to.have.members(ends.map((kind) => `${kind} echo`));
    });
});
