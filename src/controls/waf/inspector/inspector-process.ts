import { type ChildProcess, spawn } from 'node:child_process';
import { Socket } from 'node:net';
import { fileURLToPath } from 'node:url';

import {
  CHANNEL_FD,
  FRAME_HEAD_BYTES,
  frameOf,
  type InspectorFiles,
  type InspectorReply,
  type InspectorRequest,
  type RuleSource,
  type Transaction,
  type Verdict,
} from './protocol.js';

const IS_SOURCE = import.meta.url.endsWith('.ts');
const ENTRY = fileURLToPath(new URL(IS_SOURCE ? './main.ts' : './main.js', import.meta.url));
/** The process needs almost no heap. From source, it needs the loader of its parent. */
const NODE_FLAGS = [
  '--max-semi-space-size=1',
  '--v8-pool-size=1',
  ...(IS_SOURCE
    ? ['--import', new URL('../../../../hack/register-typescript.mjs', import.meta.url).href]
    : []),
];

/** For starting the process and parsing a rule set. */
const LOAD_MS = 30_000;
const MAX_RULE_SETS = 256;
const NO_BODY = Buffer.alloc(0);

/** The library or the rules cannot be loaded, so trying again soon is useless. */
export class RulesUnusable extends Error {}

/** One child process. The caller makes one call at a time, and replaces the object once the process has ended. */
export class InspectorProcess {
  hasEnded = false;
  isFull = false;
  readonly #files: InspectorFiles;
  readonly #child: ChildProcess;
  readonly #socket: Socket | undefined;
  /** The keys of the loaded rule sets, least recently used first. */
  readonly #loaded = new Set<string>();
  #received: Buffer = NO_BODY;
  #call: PromiseWithResolvers<InspectorReply> | undefined;

  constructor(files: InspectorFiles) {
    this.#files = files;
    const { LD_LIBRARY_PATH } = process.env;
    // Rules can read the environment, and the gateway's may hold credentials.
    this.#child = spawn(process.execPath, [...NODE_FLAGS, ENTRY], {
      env: { LD_LIBRARY_PATH },
      stdio: ['ignore', 'ignore', 'ignore', 'pipe'],
    });
    this.#child.on('error', (error) => {
      this.stop(`the inspector process cannot be started: ${error.message}`);
    });
    this.#child.on('exit', (code, signal) => {
      this.stop(`the inspector process crashed (${signal ?? `exit code ${String(code)}`})`);
    });
    this.#child.unref();
    // Node sets no streams if the process is out of descriptors, and reports an error instead.
    const socket = (this.#child.stdio as ChildProcess['stdio'] | undefined)?.[CHANNEL_FD];
    this.#socket = socket instanceof Socket ? socket : undefined;
    this.#socket?.on('error', () => undefined); // `exit` follows.
    this.#socket?.unref().on('data', (bytes: Buffer) => {
      this.#receive(bytes);
    });
  }

  has({ key }: RuleSource): boolean {
    return this.#loaded.has(key);
  }

  /** Rejects with {@link RulesUnusable}, or if the process ends. */
  async load(source: RuleSource): Promise<void> {
    const loaded = this.#loaded;
    if (!loaded.delete(source.key)) {
      const [evict] = loaded.size < MAX_RULE_SETS ? [] : loaded;
      loaded.delete(evict ?? '');
      const reply = await this.#send({ type: 'load', ...source, ...this.#files, evict }, NO_BODY, LOAD_MS);
      if ('problem' in reply) throw new RulesUnusable(reply.problem);
    }
    loaded.add(source.key);
  }

  /** The rule set must be loaded. At the deadline the process is killed, because a rule cannot be interrupted. */
  async inspect(key: string, transaction: Transaction, body: Buffer, timeoutMs: number): Promise<Verdict> {
    const reply = await this.#send({ type: 'inspect', key, ...transaction }, body, timeoutMs);
    if ('problem' in reply) throw new Error(reply.problem);
    return reply;
  }

  stop(reason: string): void {
    this.hasEnded = true;
    this.#child.kill('SIGKILL');
    this.#socket?.destroy();
    this.#call?.reject(new Error(reason));
  }

  async #send(request: InspectorRequest, body: Buffer, timeoutMs: number): Promise<InspectorReply> {
    if (this.hasEnded) throw new Error('the inspector process has ended');
    const call = Promise.withResolvers<InspectorReply>();
    this.#call = call;
    const deadline = setTimeout(() => {
      this.stop(
        `the ${request.type === 'load' ? 'rules took' : 'inspection took'} longer than ${timeoutMs} ms`,
      );
    }, timeoutMs);
    this.#socket?.cork();
    this.#socket?.write(frameOf(request, body.length));
    if (body.length > 0) this.#socket?.write(body);
    this.#socket?.uncork();
    try {
      const reply = await call.promise;
      this.isFull = reply.isFull === true;
      return reply;
    } finally {
      clearTimeout(deadline);
      this.#call = undefined;
    }
  }

  #receive(bytes: Buffer): void {
    const frame = this.#received.length === 0 ? bytes : Buffer.concat([this.#received, bytes]);
    const isWhole =
      frame.length >= FRAME_HEAD_BYTES && frame.length >= FRAME_HEAD_BYTES + frame.readUInt32BE(0);
    this.#received = isWhole ? NO_BODY : frame;
    // Only the inspector writes to the socket.
    if (isWhole) this.#call?.resolve(JSON.parse(frame.toString('utf8', FRAME_HEAD_BYTES)) as InspectorReply);
  }
}
