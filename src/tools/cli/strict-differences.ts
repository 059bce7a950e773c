/** Lists the requests whose backend or access controls depend on `nginx_strict`. */
import { isDeepStrictEqual } from 'node:util';

import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import type { IngressBackend } from '../../control-plane/apis/ingress/index.js';
import { servicePortOf } from '../../control-plane/ingress/backend-reference.js';
import { type HostPath, hostPaths } from '../../control-plane/ingress/migrate/host-paths.js';
import type { IngressSettings } from '../../control-plane/ingress/settings.js';
import { comparePatterns, locationOf, mayOverlap } from '../../shared/formats/http/location-pattern.js';
import { isBelowPath } from '../../shared/formats/http/paths.js';
import { nginxPathOf } from '../../shared/formats/http/path-readings.js';
import { samplesOf } from '../diff/probes.js';
import { routeSamples } from '../diff/compare-paths.js';
import { selectedTargets } from '../../control-plane/graph/policies/selected-targets.js';
import { httpProtocolOf } from '../../control-plane/graph/references/backend-ref.js';
import type { FilesState } from '../../control-plane/files/files-state.js';
import type { FileProblem } from '../../control-plane/files/file-problem.js';
import { locate } from '../../control-plane/files/tracked-object.js';

export interface StrictDifference {
  /** `namespace/name`. */
  readonly ingress: string;
  readonly field: string;
  readonly message: string;
  /** A `warning` if the access controls differ, or if an upgrade can make requests fail. */
  readonly severity: 'warning' | 'note';
  /** The requests can differ from ingress-nginx even with `nginx_strict`. */
  readonly remains?: boolean;
}

interface Change {
  readonly requests: string;
  readonly before: HostPath | undefined;
  readonly after: HostPath | undefined;
}

export function strictDifferences(
  cluster: ClusterSnapshot,
  settings: IngressSettings,
): readonly StrictDifference[] {
  const strict = hostPaths(cluster, { ...settings, nginxStrict: true });
  const unmatched = ({ host }: HostPath): string =>
    settings.defaultBackendService === undefined || host === ''
      ? '404'
      : `the default backend ${settings.defaultBackendService}`;
  const contrast = (requests: string, before: string, after: string): string =>
    settings.nginxStrict === true
      ? `${requests} gets ${after}, as in ingress-nginx; without nginx_strict it gets ${before}`
      : `${requests} gets ${before}; in ingress-nginx and with nginx_strict it gets ${after}`;
  return [...hostPaths(cluster, { ...settings, nginxStrict: false })].flatMap(([key, paths]) => [
    ...changesOf(paths, strict.get(key) ?? [], cluster).flatMap((change) => {
      const { requests, before, after } = change;
      const isAccess = changesAccess(change, cluster);
      const message =
        contrast(requests, describe(before), before && !after ? unmatched(before) : describe(after)) +
        (isAccess ? '. Their access controls differ' : '');
      const named = before?.member.key === after?.member.key ? [before] : [before, after];
      return named.flatMap((one) => (one ? differenceAt(one, message, isAccess) : []));
    }),
    ...(strict.get(key) ?? [])
      .filter(({ isRedirect }) => isRedirect !== true)
      .flatMap((one, _index, all) => [
        ...[
          ...http2BackendsOf(one, cluster).map(
            (name) =>
              `${contrast(exampleOf(one), `Service ${name} over HTTP/2, by its appProtocol`, `Service ${name} over HTTP/1.1`)}. Set backend-protocol: GRPC if the Service needs HTTP/2`,
          ),
          ...lostRawPaths(one, all).map((path) => contrast(urlOf(one, path), describe(one), unmatched(one))),
        ].map((message) => differenceAt(one, message, settings.nginxStrict === true)),
        ...canaryProtocolMessages(one).map((message) => ({
          ...differenceAt(one, message, settings.nginxStrict === true),
          remains: true,
        })),
      ]),
  ]);
}

function exampleOf(one: HostPath): string {
  return urlOf(one, routeSamples([one], []).find(({ before }) => before)?.path ?? one.path.path);
}

function canaryProtocolMessages(one: HostPath): readonly string[] {
  const { canary } = one.path;
  if (!canary || canary.hasOwnProtocol === true || !one.member.features.backendTls) return [];
  return [
    `${exampleOf(one)} has the canary ${nameOf(canary.backend)}, which inherits TLS in ingress-nginx. In the gateway it does so with nginx_strict or on an HTTPS port, unless others use that port. Set backend-protocol on the canary`,
  ];
}

/** An example that a pattern matches only until its slashes are decoded and merged, and that no other path then serves. */
function lostRawPaths(one: HostPath, all: readonly HostPath[]): readonly string[] {
  const location = locationOf(one.match.value);
  if (location === undefined || /%|\/\//.test(location)) return [];
  const raw = samplesOf(location.replace(/\[\^\\?\/\][+*]\??/g, 'a%2Fb')).find(
    (path) => nginxPathOf(path) !== path,
  );
  if (raw === undefined) return [];
  const [sent, decoded] = routeSamples([one], all, [raw, nginxPathOf(raw)]);
  return sent?.before && !decoded?.after ? [raw] : [];
}

function differenceAt({ member, path }: HostPath, message: string, isWarning: boolean): StrictDifference {
  return { ingress: member.key, field: path.field, message, severity: isWarning ? 'warning' : 'note' };
}

/** One example for each pair of paths. */
function changesOf(
  usual: readonly HostPath[],
  strict: readonly HostPath[],
  cluster: ClusterSnapshot,
): readonly Change[] {
  const summary = (paths: readonly HostPath[]) => paths.map((one) => [one.match, targetOf(one)]);
  const [first] = usual;
  if (!first || isDeepStrictEqual(summary(usual), summary(strict))) return [];
  const sampled = routeSamples(usual, strict)
    .map(({ path, ...routed }) => ({ requests: urlOf(first, path), ...routed }))
    .filter((change) => targetOf(change.before) !== targetOf(change.after) || changesAccess(change, cluster));
  const all = [...sampled, ...reorderedPatterns(usual, strict).filter((one) => changesAccess(one, cluster))];
  return [...Map.groupBy(all, ({ before, after }) => `${idOf(before)} ${idOf(after)}`).values()].flatMap(
    (alike) => alike.slice(0, 1),
  );
}

/** Samples can miss the overlap of two regular expressions, and a lost login must not depend on them. */
function reorderedPatterns(usual: readonly HostPath[], strict: readonly HostPath[]): readonly Change[] {
  const byId = new Map(strict.map((one) => [idOf(one), one]));
  const patterns = usual.flatMap((one) => {
    const now = byId.get(idOf(one))?.match;
    const former = one.match.type === 'RegularExpression' ? one.match.value : '';
    return now?.type === 'RegularExpression' ? { one, former, pattern: now.value } : [];
  });
  if (!patterns.some(({ pattern }) => locationOf(pattern) !== undefined)) return [];
  return patterns.flatMap((a) =>
    patterns
      .filter((b) => comparePatterns(a.former, b.former) < 0 && comparePatterns(a.pattern, b.pattern) >= 0)
      .filter((b) =>
        mayOverlap(locationOf(a.pattern) ?? a.one.path.path, locationOf(b.pattern) ?? b.one.path.path),
      )
      .map((b) => ({
        requests: `any URL of ${urlOf(a.one, '')} that matches both paths`,
        before: a.one,
        after: b.one,
      })),
  );
}

/** A 404 and a redirect reach no backend, so they open nothing. */
function changesAccess({ before, after }: Change, cluster: ClusterSnapshot): boolean {
  if (!before || !after || after.isRedirect === true) return false;
  if (isExempt(before) !== isExempt(after)) return true;
  return (
    before.member.key !== after.member.key &&
    !isDeepStrictEqual(guardsOf(before, cluster), guardsOf(after, cluster))
  );
}

function isExempt({ member, path }: HostPath): boolean {
  return (
    member.features.traffic?.authentication?.exceptPaths?.some((one) => isBelowPath(path.path, one)) ?? false
  );
}

const GUARD = /auth|source-range|satisfy|snippet|modsecurity|owasp|limit-|required-policies/;

function guardsOf({ member: { ingress, features } }: HostPath, cluster: ClusterSnapshot): unknown {
  const { namespace, name, annotations = {} } = ingress.metadata;
  const policies = [...cluster.TricksterTrafficPolicy.values()].filter(
    (policy) =>
      policy.metadata.namespace === namespace &&
      [...(policy.spec.targetRefs ?? []), ...selectedTargets(policy, cluster)].some(
        (target) => target.kind === 'Ingress' && target.name === name,
      ),
  );
  const guards = Object.fromEntries(Object.entries(annotations).filter(([key]) => GUARD.test(key)));
  return [namespace, guards, features.foreignGuards, policies];
}

function http2BackendsOf(
  { member: { ingress, features }, path: { backend, canary } }: HostPath,
  { Service }: ClusterSnapshot,
): readonly string[] {
  if (features.traffic?.backends?.protocol !== undefined) return [];
  return [backend, ...(canary ? [canary.backend] : [])]
    .filter(({ service }) => {
      const port =
        service && servicePortOf(service.port, Service.get(`${ingress.metadata.namespace}/${service.name}`));
      return port !== undefined && httpProtocolOf(port) === 'h2c';
    })
    .map(nameOf);
}

function urlOf({ host, member }: HostPath, path: string): string {
  return `${member.ingress.spec.tls ? 'https' : 'http'}://${host.replace('*', 'any') || 'example.com'}${path}`;
}

function idOf(one: HostPath | undefined): string {
  return one ? `${one.member.key} ${one.path.field} ${one.isRedirect === true}` : '';
}

function describe(one: HostPath | undefined): string {
  return one ? `${targetOf(one)} (path ${one.path.path || '/'} of ${one.member.key})` : targetOf(one);
}

function targetOf(one: HostPath | undefined): string {
  if (!one) return '404';
  if (one.isRedirect === true) return 'a redirect';
  const { backend, canary } = one.path;
  return `Service ${nameOf(backend)}${canary ? ` or its canary ${nameOf(canary.backend)}` : ''}`;
}

function nameOf({ service, resource }: IngressBackend): string {
  return service
    ? `${service.name}:${service.port.number ?? service.port.name ?? ''}`
    : (resource?.name ?? '');
}

/** For `validate`: each difference at the path that decides it. */
export function strictProblems(
  { objects }: FilesState,
  differences: readonly StrictDifference[],
): readonly FileProblem[] {
  return differences.flatMap(({ ingress, field, message, severity }) => {
    const tracked = objects.get(`Ingress/${ingress}`);
    return tracked ? [{ ...locate(tracked, field), severity, message: `${field}: ${message}` }] : [];
  });
}
