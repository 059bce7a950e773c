import type { ConfiguredNames } from '../control-plane/graph/nodes/class-parameters.js';
import { GEO_DATABASES } from '../shared/ir/geoip.js';
import { controlNames, type ControlSections } from './access-controls/configured-controls.js';
import type { DecodedSections } from './schema.js';

/** The names in the configuration file that classes and policies may refer to. */
export function configuredNames(
  sections: ControlSections &
    Pick<DecodedSections, 'caches' | 'negativeCaches' | 'tracing' | 'healthchecks' | 'geoip'>,
): ConfiguredNames {
  const { caches, negativeCaches, tracing, healthchecks } = sections;
  return {
    caches: namesOf(caches),
    negativeCaches: namesOf(negativeCaches),
    tracers: namesOf(tracing),
    healthChecks: namesOf(healthchecks),
    controls: controlNames(sections),
    geoDatabases: GEO_DATABASES.filter((database) => sections.geoip[database] !== undefined),
  };
}

function namesOf(section: object): ReadonlySet<string> {
  return new Set(Object.keys(section));
}
