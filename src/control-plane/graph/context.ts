import type { Secret } from '../apis/core/secret.js';
import { readCertificateSecret } from './references/certificate-secret.js';
import type { CertificateNode } from './references/certificate-node.js';
import type { Libraries } from './libraries.js';
import type { GraphLookup } from './memory/rows.js';
import type { GraphSettings } from './settings.js';

/** What every computation of the graph may use besides objects. The same object for all passes. */
export interface GraphContext {
  readonly settings: GraphSettings;
  readonly libraries: Libraries;
  /** What a Secret holds; `key` is its `namespace/name`, and the Secret may be missing. */
  readonly certificateOf: (key: string, secret: Secret | undefined) => CertificateNode;
}

export function createContext(settings: GraphSettings, libraries: Libraries): GraphContext {
  // Checking a pair is expensive, so it is done once for each Secret object.
  const certificates = new WeakMap<Secret, CertificateNode>();
  return {
    settings,
    libraries,
    certificateOf: (key, secret) => {
      const node = (secret && certificates.get(secret)) ?? readCertificateSecret(key, secret, libraries);
      if (secret) certificates.set(secret, node);
      return node;
    },
  };
}

/** The context with the lookup of one computation. */
export interface Scope extends GraphContext {
  readonly lookup: GraphLookup;
}
