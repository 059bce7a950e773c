import type { Dialect } from '../dialect.js';
import { readAccess } from './access.js';
import { readAffinity } from './affinity.js';
import { readBackendProtocol } from './backend-protocol.js';
import { readBalancing } from './balancing.js';
import { readBlockedHeaders } from './blocked-headers.js';
import { readBodySize } from './body-size.js';
import { readCanary } from './canary.js';
import { readClientCertificates } from './client-certificates.js';
import { readCompression } from './compression.js';
import { readCors } from './cors.js';
import { readDefaultBackend } from './default-backend.js';
import { readDefaults } from './defaults.js';
import { readFirewall } from './firewall.js';
import { readHandshakes } from './handshakes.js';
import { readHeaders } from './headers.js';
import { readHosts } from './hosts.js';
import { readHttpsRedirect } from './https-redirect.js';
import { readIgnored } from './ignored.js';
import { readKeepAlive } from './keep-alive.js';
import { readLimits } from './limits.js';
import { readMirror } from './mirror.js';
import { readNextUpstream } from './next-upstream.js';
import { readLocationRewrites } from './location-rewrites.js';
import { readRedirects } from './redirects.js';
import { readRewrite } from './rewrite.js';
import { readSnippets } from './snippets.js';
import { readTelemetry } from './telemetry.js';
import { readTimeouts } from './timeouts.js';
import { readTlsPassthrough } from './tls-passthrough.js';

/** The annotations of ingress-nginx. */
export const NGINX_DIALECT: Dialect = {
  prefix: 'nginx.ingress.kubernetes.io/',
  readers: [
    () => ({ hasTextPrefixes: true }),
    readAccess,
    readAffinity,
    readBackendProtocol,
    readBalancing,
    readBlockedHeaders,
    readBodySize,
    readCanary,
    readClientCertificates,
    readCompression,
    readCors,
    readDefaultBackend,
    readDefaults,
    readFirewall,
    readHandshakes,
    readHeaders,
    readHosts,
    readHttpsRedirect,
    readIgnored,
    readKeepAlive,
    readLimits,
    readMirror,
    readNextUpstream,
    readLocationRewrites,

    readTelemetry,
    readTimeouts,
    readTlsPassthrough,
    readSnippets,
    // After the snippets, as in the configuration that ingress-nginx writes.
    readRedirects,
    readRewrite,
  ],
};
