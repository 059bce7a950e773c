import { type StaticDecode, Type } from '@sinclair/typebox';

import { section } from './fields.js';
import { accessLogSection } from './sections/access-log.js';
import { authenticatorsSection } from './sections/authenticators.js';
import { cachesSection, negativeCachesSection } from './sections/caches.js';
import { demoOriginSection } from './sections/demo-origin.js';
import { engineSection } from './sections/engine.js';
import { defaultHealthCheckSection, healthChecksSection } from './sections/health-checks.js';
import { errorPagesSection } from './sections/error-pages.js';
import { ipAclsSection } from './sections/ip-acls.js';
import { kubernetesSection } from './sections/kubernetes.js';
import { listenersSection } from './sections/listeners.js';
import { loggingSection } from './sections/logging.js';
import { managementSection } from './sections/management.js';
import { metricsSection } from './sections/metrics.js';
import { rateLimitersSection } from './sections/rate-limiters.js';
import { purgeSection } from './sections/purge.js';
import { requestRewritersSection } from './sections/request-rewriters.js';
import { responseRatesSection } from './sections/response-rates.js';
import { rulesSection } from './sections/rules.js';
import { tlsSection } from './sections/tls.js';
import { tracingSection } from './sections/tracing.js';

/** The configuration file, in Trickster's vocabulary: every key there is, and what becomes of it. */
export const OptionsSchema = section(
  {
    kubernetes: kubernetesSection,
    caches: cachesSection,
    negative_caches: negativeCachesSection,
    purge: purgeSection,
    ip_acls: ipAclsSection,
    rate_limiters: rateLimitersSection,
    response_rates: responseRatesSection,
    error_pages: errorPagesSection,
    request_rewriters: requestRewritersSection,
    rules: rulesSection,
    authenticators: authenticatorsSection,
    healthcheck: defaultHealthCheckSection,
    healthchecks: healthChecksSection,
    listeners: listenersSection,
    tls: tlsSection,
    engine: engineSection,
    mgmt: managementSection,
    metrics: metricsSection,
    logging: loggingSection,
    access_log: accessLogSection,
    tracing: tracingSection,
    demo_origin: Type.Optional(demoOriginSection),
  },
  ({
    negative_caches,
    ip_acls,
    rate_limiters,
    response_rates,
    error_pages,
    request_rewriters,
    mgmt,
    access_log,
    demo_origin,
    ...same
  }) => ({
    ...same,
    negativeCaches: negative_caches,
    ipAcls: ip_acls,
    rateLimiters: rate_limiters,
    responseRates: response_rates,
    errorPages: error_pages,
    requestRewriters: request_rewriters,
    management: mgmt,
    accessLog: access_log,
    ...(demo_origin && { demoOrigin: demo_origin }),
  }),
);

export type DecodedSections = StaticDecode<typeof OptionsSchema>;
