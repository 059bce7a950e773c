/** Finds each Traefik in the input, with its settings and entry points. */

import { isDeepStrictEqual } from 'node:util';

import { recordOf, recordsOf } from '../../../../shared/util/is-record.js';
import { describe, type SourceObject, valueAt, type Workspace } from '../../conversion.js';
import { findGaps } from './completeness.js';
import { resolveExposure, type Exposure, type Listening, type TraefikPod } from './exposure.js';
import { readStaticConfiguration, type StaticConfiguration } from './static-configuration.js';

export interface Installation {
  /** Traefik's Deployment or DaemonSet. */
  readonly workload: SourceObject;
  readonly settings: StaticConfiguration;
  readonly entryPoints: readonly DeclaredEntryPoint[];
  readonly lacksService: boolean;
  /** The workload, configuration and Services are all read, and nothing may change them. */
  readonly isComplete: boolean;
  readonly image: string;
}

export type DeclaredEntryPoint = ConfiguredEntryPoint & Exposure;

interface ConfiguredEntryPoint extends Listening {
  /** The prefix of the entry point's settings. */
  readonly prefix: string;
  /** The entry point gets the routers that name no entry point. */
  readonly isDefault: boolean;
  /** The entry point gives TLS to the HTTP routers that have none. */
  readonly hasTls: boolean;
}

/** Traefik serves its dashboard on this entry point. */
export const INTERNAL_ENTRY_POINT = 'traefik';

/** Matches `rancher/mirrored-library-traefik` of k3s too, but not `traefik/whoami`. */
const IMAGE = /(?:^|\/|library-|hardened-)traefik(?::[^/]*|@.*)?$/;
const DEFINED_TWICE = 'is defined twice: pass the output of `kubectl kustomize` for one cluster';
const SELECT_TRAEFIK = '-A -l app.kubernetes.io/name=traefik -o yaml';

export function findWorkloads({ settings }: Workspace): { workload: SourceObject; pod: TraefikPod }[] {
  return settings.related.flatMap((workload) => {
    const pod = podOf(workload);
    return pod ? [{ workload, pod }] : [];
  });
}

/** Returns each Traefik whose settings can be read. The others get a line at the start of the report. */
export function findInstallations(workspace: Workspace): readonly Installation[] {
  const byTitle = Map.groupBy(findWorkloads(workspace), ({ workload }) => describe(workload));
  return [...byTitle].flatMap(([title, [first, ...others]]) => {
    if (!first) return [];
    const { workload, pod } = first;
    if (others.some((other) => !isDeepStrictEqual(other.pod.container, pod.container))) {
      workspace.unread.add(`${title}: ${DEFINED_TWICE}`);
      return [];
    }
    const configuration = readStaticConfiguration(workload, pod, workspace);
    const gaps = findGaps(workload, pod, configuration, workspace);
    for (const gap of gaps) workspace.unread.add(`${title}: ${gap}`);
    const { settings } = configuration;
    if (!settings) return [];
    if (gaps.length > 0) workspace.assumesEntryPoints = true;
    const exposed = resolveExposure(pod, entryPointsOf(settings), gaps.length > 0, workspace);
    const { isComplete } = exposed;
    // The settings that are not read may turn on TLS, as the chart does.
    const entryPoints = exposed.entryPoints.map((one) =>
      !isComplete && one.name === 'websecure' ? { ...one, hasTls: true } : one,
    );
    return { workload, settings, image: String(pod.container['image']), ...exposed, entryPoints };
  });
}

/** `what` names the objects that no known Traefik serves. */
export function reportMissingInstallation(what: string, workspace: Workspace): void {
  workspace.assumesEntryPoints = true;
  const isForbidden = workspace.settings.forbidden.some((resource) => resource.endsWith('.apps'));
  const role = 'kubectl create clusterrole list-workloads --verb=list --resource=deployments,daemonsets';
  const binding = 'kubectl create clusterrolebinding list-workloads --clusterrole=list-workloads --user=YOU';
  const cause = isForbidden
    ? `you may not list Deployments or DaemonSets: have an administrator run \`${role} && ${binding}\``
    : `the input has no readable Deployment or DaemonSet that serves it: add the output of \`kubectl get deployments,daemonsets,services ${SELECT_TRAEFIK}\``;
  workspace.unread.add(`Traefik's settings for ${what}: ${cause}`);
}

function podOf({ kind, metadata, spec }: SourceObject): TraefikPod | undefined {
  const pod = recordOf(valueAt(spec, ['template', 'spec']));
  const container = recordsOf(pod['containers']).find(
    ({ image, args }) =>
      IMAGE.test(String(image)) || /"--providers\.kubernetes(?:crd|gateway)\b/i.test(JSON.stringify([args])),
  );
  if (!container || (kind !== 'Deployment' && kind !== 'DaemonSet')) return undefined;
  const entries = Object.entries(recordOf(valueAt(spec, ['template', 'metadata', 'labels'])));
  const labels = Object.fromEntries(entries.map(([key, value]) => [key, String(value)]));
  return { namespace: metadata.namespace, labels, pod, container };
}

function entryPointsOf(settings: StaticConfiguration): readonly ConfiguredEntryPoint[] {
  const names = settings.names.flatMap((name) => /^entryPoints\.([^.]+)\.address$/i.exec(name)?.[1] ?? []);
  const defaults = names.filter((name) => settings.isOn(`entryPoints.${name}.asDefault`));
  return names
    .filter((name) => name !== INTERNAL_ENTRY_POINT)
    .map((name) => {
      const prefix = `entryPoints.${name}`;
      const [, host, port, protocol = ''] =
        /^(.*):(\d+)(?:\/(\w+))?$/.exec(settings.text(`${prefix}.address`) ?? '') ?? [];
      const isUdp = protocol.toLowerCase() === 'udp';
      const isDefault = isUdp || defaults.length === 0 || defaults.includes(name);
      const hasTls = settings.isOn(`${prefix}.http.tls`) || settings.hasPlaceholder(`${prefix}.http.tls`);
      return { name, prefix, podPort: Number(port), isUdp, host, isDefault, hasTls };
    });
}
