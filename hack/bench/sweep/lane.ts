import { createReadStream, statSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { brotliDecompressSync, gunzipSync, zstdDecompressSync } from 'node:zlib';
import { logFileOf } from '../pinned-process.js';
import type { Contender } from './contenders.js';
import { type Headers, hostOf, isGrpc, KB, type Scenario } from './scenario.js';
import type { Site } from './site.js';
import type { CreateLoad, Load, LoadSpecification, Run } from './traffic.js';
import { isCompiling } from './v8-trace.js';

const WARM_STEP_SECONDS = 0.25;
const USUAL_REQUEST = { kind: 'page', protocol: 'http1', paths: 1000, headers: (): Headers => ({}) } as const;
const USUAL_RESPONSE = { status: 200, contentEncoding: '', hasOwnBody: false };
const DECODERS = { gzip: gunzipSync, br: brotliDecompressSync, zstd: zstdDecompressSync };

export interface Effort {
  readonly rounds: number;
  readonly turnSeconds: number;
  /** The longest warm-up. */
  readonly warmSeconds: number;
}

export interface LaneOptions {
  readonly scenario: Scenario;
  readonly size: number;
  readonly contender: Contender;
  readonly site: Site;
  readonly createLoad: CreateLoad;
}

/** One contender under the load of one scenario. Each method throws if a response is wrong. */
export class Lane {
  readonly #options: LaneOptions;
  readonly #load: Load;

  private constructor(options: LaneOptions, load: Load) {
    this.#options = options;
    this.#load = load;
  }

  static async open(options: LaneOptions): Promise<Lane> {
    return new Lane(options, await options.createLoad(specificationOf(options)));
  }

  get pid(): number {
    return this.#options.contender.process.pid;
  }

  /** Returns the number of requests. */
  async run(seconds: number): Promise<number> {
    const { requests, sample } = this.#checked(await this.#load.run(seconds));
    const { scenario, size, site } = this.#options;
    const coding = scenario.expected?.contentEncoding;
    if (coding) {
      const body = DECODERS[coding](Buffer.from(sample.body ?? '', 'base64'));
      if (!body.equals(Buffer.alloc(size, site.text))) this.#fail(`a ${coding} body has the wrong content`);
    }
    return requests;
  }

  /** Checks that the feature is applied, and warms the contender up. */
  async prepare({ turnSeconds, warmSeconds }: Effort): Promise<void> {
    const { scenario, contender } = this.#options;
    // The unusual requests of a check make V8 compile again, so they come first. A hit needs a filled cache.
    if (!scenario.cache) await this.#checkFeature();
    await (contender.metricsPort === undefined ? this.run(turnSeconds) : this.#warmUp(warmSeconds));
    if (scenario.cache) await this.#checkFeature();
  }

  /** Runs until V8 has been quiet for two steps in a row, but no longer than `seconds`. */
  async #warmUp(seconds: number): Promise<void> {
    let quietSteps = 0;
    for (let left = seconds; left > 0 && quietSteps < 2; left -= WARM_STEP_SECONDS) {
      const output = this.followOutput();
      await this.run(Math.min(left, WARM_STEP_SECONDS));
      quietSteps = isCompiling(await output()) ? 0 : quietSteps + 1;
    }
  }

  /** Returns a function that reads what the contender prints from now on. */
  followOutput(): () => Promise<string> {
    const file = logFileOf(this.#options.contender.process.name);
    const start = statSync(file).size;
    return () => text(createReadStream(file, { start }));
  }

  /** Correct responses alone do not show that a feature was applied. */
  async #checkFeature(): Promise<void> {
    const { scenario, contender } = this.#options;
    const { headers: pattern, refusal } = scenario.expected ?? {};
    if (refusal)
      await this.#probe(refusal.headers, { status: refusal.status, bodyBytes: -1, digest: undefined });
    if (!pattern || contender.metricsPort === undefined) return;
    // The backend does not see a cache hit, and an unknown header would prevent one.
    const { sample } = await this.#probe(scenario.cache ? {} : { 'X-Inspect': 'yes' });
    const lines = Object.entries(sample.headers ?? {}).map(
      ([name, values]) => `${name}: ${values.join(', ')}`,
    );
    const headers = lines.join('\n').toLowerCase();
    if (!pattern.test(headers)) this.#fail(`the response does not match ${String(pattern)}:\n${headers}`);
  }

  async close(): Promise<void> {
    await this.#load.close();
  }

  async #probe(headers: Headers, changes: Partial<LoadSpecification> = {}): Promise<Run> {
    const usual = specificationOf(this.#options);
    const load = await this.#options.createLoad({
      ...usual,
      ...changes,
      headers: { ...usual.headers, ...listsOf(headers) },
    });
    try {
      return this.#checked(await load.run(0));
    } finally {
      await load.close();
    }
  }

  #checked(run: Run): Run {
    if (run.problem !== undefined) this.#fail(run.problem);
    return run;
  }

  #fail(problem: string): never {
    throw new Error(`${this.#options.contender.process.name}: ${problem}`);
  }
}

function specificationOf({ scenario, size, contender, site }: LaneOptions): LoadSpecification {
  const request = { ...USUAL_REQUEST, ...scenario.request };
  const { kind, protocol } = request;
  const { status, contentEncoding, hasOwnBody } = { ...USUAL_RESPONSE, ...scenario.expected };
  const { address, http, https } = contender.listenersOf(scenario);
  const bodyBytes = kind === 'upload' ? 0 : size;
  return {
    address: `${address}:${protocol === 'http1' ? http : https}`,
    host: hostOf(scenario),
    path: request.path?.(size) ?? `/shop/${kind}-${size}/{n}?page={n}`,
    paths: request.paths,
    clients: size > 200 * KB ? 8 : 32,
    protocol,
    isSecure: protocol !== 'http1',
    clientCertificate: request.hasClientCertificate ? site.clients.pem : '',
    headers: listsOf(request.headers(site, size)),
    uploadBytes: kind === 'upload' || isGrpc(scenario) ? size : 0,
    digest: request.digest,
    status,
    contentEncoding,
    bodyBytes: hasOwnBody ? -1 : bodyBytes,
  };
}

function listsOf(headers: Headers): LoadSpecification['headers'] {
  return Object.fromEntries(Object.entries(headers).map(([name, values]) => [name, [values].flat()]));
}
