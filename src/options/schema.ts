import { type StaticDecode, Type } from '@sinclair/typebox';

import type { ClassParameters } from '../control-plane/graph/nodes/class-parameters.js';
import { sectionSchemas } from '../controls/control-definition.js';
import { CONTROLS } from '../controls/definitions.js';
import { section } from '../shared/formats/options/fields.js';
import { accessLogSection } from './sections/access-log.js';
import { acmeSection } from './sections/acme.js';
import { cachesSection, negativeCachesSection } from './sections/caches.js';
import { demoOriginSection } from './sections/demo-origin.js';
import { engineSection } from './sections/engine.js';
import { geoipSection } from './sections/geoip.js';
import { defaultHealthCheckSection, healthChecksSection } from './sections/health-checks.js';
import { kubernetesSection } from './sections/kubernetes.js';
import { listenersSection } from './sections/listeners.js';
import { loggingSection } from './sections/logging.js';
import { managementSection } from './sections/management.js';
import { metricsSection } from './sections/metrics.js';
import { purgeSection } from './sections/purge.js';
import { tlsSection } from './sections/tls.js';
import { tracingSection } from './sections/tracing.js';

// The reference lists sections in the order of the schema, with the longest control last.
const { authenticators, ...shortControlSections } = sectionSchemas(CONTROLS);

/**
 * The schema of the configuration file: every key, and how it is decoded. Keys have Trickster's names where it has
 * them.
 */
export const OptionsSchema = section(
  {
    kubernetes: kubernetesSection,
    caches: cachesSection,
    negative_caches: negativeCachesSection,
    purge: purgeSection,
    ...shortControlSections,
    authenticators,
    geoip: geoipSection,
    healthcheck: defaultHealthCheckSection,
    healthchecks: healthChecksSection,
    listeners: listenersSection,
    tls: tlsSection,
    acme: acmeSection,
    engine: engineSection,
    mgmt: managementSection,
    metrics: metricsSection,
    logging: loggingSection,
    access_log: accessLogSection,
    tracing: tracingSection,
    demo_origin: Type.Optional(demoOriginSection),
  },
  ({ negative_caches, mgmt, access_log, demo_origin, ...same }) => ({
    ...same,
    negativeCaches: negative_caches,
    management: mgmt,
    accessLog: access_log,
    ...(demo_origin && { demoOrigin: demo_origin }),
  }),
);

export type DecodedSections = StaticDecode<typeof OptionsSchema>;

/** The configuration file, decoded and validated. Times are in ms, sizes in bytes. */
export interface Options extends DecodedSections {
  /** The built-in class parameters, overridden by `kubernetes.defaults`. */
  readonly classDefaults: ClassParameters;
}
