/** GKE's BackendConfig has no targets. An annotation of a Service names it. */

import { isRecord, parseRecord } from '../../shared/util/is-record.js';
import type { KubernetesObject } from './meta.js';

export const BACKEND_CONFIG = 'BackendConfig.cloud.google.com';
/** The first takes precedence. */
export const BACKEND_CONFIG_ANNOTATIONS: readonly string[] = [
  'cloud.google.com/backend-config',
  'beta.cloud.google.com/backend-config',
];

interface Service extends KubernetesObject {
  readonly spec: { readonly ports: readonly { readonly name?: string; readonly port: number }[] };
}

/** The one of `configs` that a Service names for a port. */
export function backendConfigOf<Config extends KubernetesObject>(
  service: Service | undefined,
  port: number | undefined,
  configs: readonly Config[],
): Config | undefined {
  if (!service || configs.length === 0) return undefined;
  const name = nameFor(service, port);
  return configs.find(
    ({ metadata }) => metadata.name === name && metadata.namespace === service.metadata.namespace,
  );
}

/** The annotation is JSON such as `{"default":"a","ports":{"80":"b"}}`. */
function nameFor({ metadata, spec }: Service, port: number | undefined): string | undefined {
  const [text] = BACKEND_CONFIG_ANNOTATIONS.flatMap((key) => metadata.annotations?.[key] ?? []);
  const { ports, default: fallback } = parseRecord(text ?? '{}');
  const keys = [spec.ports.find((one) => one.port === port)?.name, port];
  const ofPort = isRecord(ports) ? keys.map((key) => ports[String(key)]) : [];
  return [...ofPort, fallback].find((name) => typeof name === 'string');
}
