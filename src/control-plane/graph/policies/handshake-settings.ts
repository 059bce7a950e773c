import type { TlsParameters } from '../../../shared/formats/tls/tls-parameters.js';

export interface HandshakeSettings {
  readonly isUnverified?: boolean;
  readonly matchesCommonName?: boolean;
  readonly isForHttpsOnly?: boolean;
  readonly parameters?: TlsParameters;
}
