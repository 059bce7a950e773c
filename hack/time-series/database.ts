import type { ProviderName } from '../../src/shared/ir/cache-policy.js';
import type { Dice } from '../../test/support/seeded-random.js';
import type { ThreadMethod } from './send-request.js';
import type { Server } from './server.js';

export interface Window {
  readonly fromMs: number;
  readonly toMs: number;
  readonly stepMs: number;
}

export interface DatabaseQuery extends ThreadMethod {
  /** The points that it is about, of a series with this name; absent: nobody counts them. */
  readonly points?: Window & { readonly name: string };
}

/** A kind of server whose responses the gateway stores. */
export interface Database {
  readonly provider: ProviderName;
  /** Absent: that of the provider. */
  readonly name?: string;
  /** Its server is built from source or is a large download. `QUICK=1` leaves it out. */
  readonly isCompiled?: boolean;
  start(directory: string): Promise<Server>;
  /** What one refresh of a dashboard requests. */
  sendRequest(window: Window): readonly DatabaseQuery[];
  /** Generates a panel. Default: the grammar of the provider. */
  readonly grammar?: (dice: Dice) => (window: Window) => readonly DatabaseQuery[];
  /** The generated queries that are known to differ, as the manual says. They are not sent. */
  readonly knownToDiffer?: RegExp;
  /** A response without what differs from one time to the next. */
  readonly settled?: (body: string, query: string) => string;
  /** Adds samples at some times to a series, measurement or table. They are visible when it resolves. */
  readonly write?: (port: number, name: string, seconds: readonly number[]) => Promise<void>;
  /** The client libraries whose queries must all be accelerated. */
  readonly clients?: readonly ClientLibrary[];
}

export interface ClientLibrary {
  readonly name: string;
  /** It is built from source, which takes long. `QUICK=1` leaves it out. */
  readonly isCompiled?: boolean;
  /** Installs the library, with `nodeClient`, `pythonClient` or `goClient`. */
  readonly install: () => ClientProgram;
  /** What one refresh sends, in the database's query language. */
  readonly queries: (window: Window) => readonly string[];
}

export interface ClientProgram {
  readonly command: readonly [program: string, ...parameters: string[]];
  readonly environment: NodeJS.ProcessEnv;
}

/** The gateway knows the server by this name. */
export function hostOf(database: Database): string {
  return `${nameOf(database)}.test`;
}

export function nameOf({ name, provider }: Database): string {
  return name ?? provider;
}
