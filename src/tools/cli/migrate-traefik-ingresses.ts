/**
 * `migrate` without `--gateways`, for the Ingresses that a Traefik may serve. If Traefik's settings apply to one, that
 * Traefik is converted as with `--gateways`, because its entry points and priorities span all of its routers.
 */

import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import { TRAEFIK } from '../../control-plane/apis/ingress/foreign-annotations.js';
import { keyOf } from '../../control-plane/apis/meta.js';
import type { FilesState } from '../../control-plane/files/files-state.js';
import type { MigratedIngress, Migration } from '../../control-plane/ingress/migrate/migrate-ingresses.js';
import type { Options } from '../../options/options.js';
import { describe, type SourceObject, valueAt } from '../migrate/conversion.js';
import { sourceOfClass } from '../migrate/ingress-annotations.js';
import type { GatewayMigration } from '../migrate/migrate-gateways.js';
import { isOfTraefik } from '../migrate/traefik/references.js';
import {
  type ConvertedGateways,
  convertGateways,
  describeBesideIngresses,
  describeLostDefaults,
  type GatewayFlags,
  readClusterGateways,
  sourcesOf,
} from './migrate-gateways-command.js';

interface TraefikFlags extends GatewayFlags {
  readonly kubeconfig?: string;
  readonly gatewayClass: string;
  readonly report?: boolean;
}

export interface TraefikIngresses {
  /** The objects of other implementations, which annotations may refer to. */
  readonly sources: readonly SourceObject[];
  /** The conversion of each Traefik whose settings apply. It has no `migration` if the input prevents it. */
  readonly routers?: ConvertedGateways;
  /** Returns the report's lines for the Ingresses that are converted without Traefik's settings. */
  readonly describeUnapplied: () => string;
}

/** `files` is undefined if `cluster` was read from the API server. */
export async function readTraefik(
  { served }: Migration,
  { cluster, files }: { readonly cluster: ClusterSnapshot; readonly files: FilesState | undefined },
  loaded: Options,
  flags: TraefikFlags,
): Promise<TraefikIngresses> {
  const candidates = [...Map.groupBy(served, ({ className }) => className).values()].filter((members) =>
    [TRAEFIK, 'missing'].includes(sourceOfClass(members, cluster, loaded.kubernetes.controllerName)),
  );
  if (candidates.length === 0) return { sources: files ? sourcesOf(files) : [], describeUnapplied: () => '' };
  const state = files ?? (await readClusterGateways(flags.kubeconfig, 'traefik'));
  const { IngressClass, Service } = cluster;
  const read = {
    sources: files ? sourcesOf(files) : sourcesOf(state).filter(isOfTraefik),
    describeUnapplied: () =>
      describeBesideIngresses(
        { ...state, cluster: { ...state.cluster, IngressClass, Service } },
        loaded,
        flags,
      ) + describeLostDefaults('Traefik'),
  };
  // The table of `--report` is about the Ingresses as they are.
  if (flags.report === true) return read;
  const keys = new Set(candidates.flat().map(({ ingress }) => keyOf(ingress)));
  const routers = convertGateways(state, loaded, { ...flags, copyClass: flags.gatewayClass }, keys);
  return routers.migration?.routerSources.size === 0 ? read : { ...read, routers };
}

export function withoutRouters(
  cluster: ClusterSnapshot,
  { routerSources }: GatewayMigration,
): ClusterSnapshot {
  return {
    ...cluster,
    Ingress: new Map([...cluster.Ingress].filter(([, one]) => !routerSources.has(describe(one)))),
  };
}

/** Gives the Ingresses that became routers the findings by which `--check` counts them. */
export function assessRouters(
  { served }: Migration,
  migration: GatewayMigration,
): readonly MigratedIngress[] {
  const { findings, objects, originals, routerSources } = migration;
  const different = new Set(findings.map(({ object }) => object));
  const closedRoutes = objects
    .filter(
      ({ kind, spec }) => kind === 'HTTPRoute' && JSON.stringify(spec).includes('"type":"ExtensionRef"'),
    )
    .map(
      ({ metadata }) =>
        `HTTPRoute ${['namespace', 'name'].map((key) => String(valueAt(metadata, [key]))).join('/')}`,
    );
  const closed = new Set([
    ...findings.filter(({ isClosed }) => isClosed).map(({ object }) => object),
    ...closedRoutes.map((name) => originals.get(name)),
  ]);
  return served
    .filter(({ ingress }) => routerSources.has(describe(ingress)))
    .map((one) => {
      const name = describe(one.ingress);
      const effect = closed.has(name) ? 'closed' : different.has(name) ? 'different' : 'none';
      return { ...one, findings: [{ what: "Traefik's routers, as listed below", message: '', effect }] };
    });
}
