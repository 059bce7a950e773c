import path from 'node:path';

export const ROOT = path.resolve(import.meta.dirname, '../..');
export const BUILD = path.join(ROOT, 'build/bench');
/** What every program here makes its TLS with, also where the system has other ideas. */
export const TLS_ENVIRONMENT = { OPENSSL_CONF: path.join(import.meta.dirname, 'openssl.cnf') } as const;
/** Our own origins and loads, compiled. */
export const BINARIES = path.join(BUILD, 'bin');
export const ENVOY = path.join(BUILD, 'envoy/envoy/_bin/envoy');
