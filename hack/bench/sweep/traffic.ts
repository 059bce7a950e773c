/** Controls `traffic/`, the program that has the sweep's clients and backends. */
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { freePorts } from '../../../test/support/free-ports.js';
import { BINARIES } from '../paths.js';
import { LOAD_CORE, PinnedProcess } from '../pinned-process.js';
import type { Request } from './scenario.js';
import type { Site } from './site.js';

export interface LoadSpecification {
  /** With the port. */
  readonly address: string;
  readonly host: string;
  /** `{n}` takes `paths` values in turn. */
  readonly path: string;
  readonly paths: number;
  /** Concurrent requests. */
  readonly clients: number;
  readonly protocol: NonNullable<Request['protocol']>;
  readonly isSecure: boolean;
  /** PEM, with the key. */
  readonly clientCertificate: string;
  readonly headers: Readonly<Record<string, readonly string[]>>;
  /** With a body, the method is POST. */
  readonly uploadBytes: number;
  readonly digest: Request['digest'];
  /** Every response must have this status, this coding, and this many bytes of the text; any body if that is -1. */
  readonly status: number;
  readonly contentEncoding: string;
  readonly bodyBytes: number;
}

export interface Run {
  readonly requests: number;
  /** What was wrong with the response that ended the run. */
  readonly problem?: string;
  /** One response, with its body in base64. */
  readonly sample: {
    readonly headers: Readonly<Record<string, readonly string[]>> | null;
    readonly body: string | null;
  };
}

/** Clients that keep their connections between runs. */
export interface Load {
  /** With zero seconds, it sends one request. */
  run(seconds: number): Promise<Run>;
  close(): Promise<void>;
}

export type CreateLoad = (specification: LoadSpecification) => Promise<Load>;

export async function startTraffic({ ports, textFile, certificate }: Site): Promise<CreateLoad> {
  const binary = path.join(BINARIES, 'sweep-traffic');
  const cwd = path.join(import.meta.dirname, 'traffic');
  execFileSync('go', ['build', '-buildvcs=false', '-o', binary, '.'], { cwd, stdio: 'inherit' });
  const [port = 0] = await freePorts(1);
  const words = [
    port,
    ports.http,
    ports.secondHttp,
    ports.tls,
    ports.fastCgi,
    textFile,
    certificate.bothFile,
  ].map(String);
  await PinnedProcess.start({ name: 'sweep-traffic', core: LOAD_CORE, command: [binary, ...words], port });
  let loads = 0;
  return async (specification) => {
    const url = `http://127.0.0.1:${port}/${loads++}`;
    await call('PUT', url, JSON.stringify(specification));
    return {
      // Our own program responds with exactly this.
      run: async (seconds) => JSON.parse(await call('POST', `${url}?seconds=${seconds}`)) as Run,
      close: async () => {
        await call('DELETE', url);
      },
    };
  };
}

async function call(method: string, url: string, body = ''): Promise<string> {
  const response = await fetch(url, { method, body });
  const text = await response.text();
  if (!response.ok) throw new Error(`the load generator responded with ${response.status}: ${text}`);
  return text;
}
