import type { CachePolicy } from '../../../shared/ir/cache-policy.js';
import type { HttpRoute, VirtualHost } from '../../../shared/ir/http.js';
import type { Listener } from '../../../shared/ir/listener.js';
import type { ProxyConfiguration } from '../../../shared/ir/proxy-configuration.js';
import type { Certificate } from '../../../shared/ir/tls.js';
import type { Upstream } from '../../../shared/ir/upstream.js';
import { chunksOf, defined } from '../../../shared/util/collections/collections.js';
import { listDifference } from '../../../shared/util/collections/differences.js';
import type { List } from '../../../shared/util/collections/list.js';
import { revealed } from '../../../shared/util/revealed.js';
import type { PlainControl } from '../../pipeline/access/compiled-control.js';
import { mapUpserts, type SectionDelta } from './section-delta.js';
import { listenersDelta, type ServerChange } from './server-changes.js';

/** A certificate as it travels to a worker: structured clones cannot carry a class that hides its text. */
export interface PlainCertificate {
  readonly key: string;
  readonly chain: string;
  readonly privateKey: string;
}

/** The changes from one configuration to the next. Unchanged sections are absent. */
export interface ConfigurationDelta {
  readonly listeners?: SectionDelta<Listener>;
  /**
   * For listeners in which only servers changed. A listener may have thousands of servers, and a server as
   * many hosts.
   */
  readonly servers?: readonly ServerChange[];
  readonly virtualHosts?: SectionDelta<VirtualHost>;
  readonly routes?: SectionDelta<HttpRoute>;
  readonly upstreams?: SectionDelta<Upstream>;
  readonly certificates?: SectionDelta<PlainCertificate>;
  readonly policies?: SectionDelta<CachePolicy>;
  readonly accessControls?: SectionDelta<PlainControl>;
}

/** Compares by identity: an element that is the same object is not looked into. */
export function configurationDelta(from: ProxyConfiguration, to: ProxyConfiguration): ConfigurationDelta {
  const { listeners, servers } = listenersDelta(sectionDelta(from.listeners, to.listeners), from.listeners);
  return defined({
    listeners,
    servers,
    virtualHosts: sectionDelta(from.virtualHosts, to.virtualHosts),
    routes: sectionDelta(from.routes, to.routes),
    upstreams: sectionDelta(from.upstreams, to.upstreams),
    certificates: mapUpserts(sectionDelta(from.certificates, to.certificates), toPlainCertificate),
    policies: sectionDelta(from.policies, to.policies),
    accessControls: mapUpserts(sectionDelta(from.accessControls, to.accessControls), (one) => revealed(one)),
  });
}

export function isEmptyDelta(delta: ConfigurationDelta): boolean {
  return Object.keys(delta).length === 0;
}

function sectionDelta<T extends { readonly key: string }>(
  from: List<T>,
  to: List<T>,
): SectionDelta<T> | undefined {
  const { removed, added } = listDifference(from, to);
  if (removed.length === 0 && added.length === 0) return undefined;
  const replaced = new Set(added.map(({ key }) => key));
  return {
    upserts: added,
    removals: removed.flatMap(({ key }) => (replaced.has(key) ? [] : [key])),
  };
}

function toPlainCertificate({ key, chain, privateKey }: Certificate): PlainCertificate {
  return { key, chain, privateKey: privateKey.reveal() };
}

/**
 * The sections that may have thousands of elements. A referenced section comes before those that refer to it.
 */
const LONG_SECTIONS = ['routes', 'virtualHosts', 'upstreams', 'certificates'] as const;
/** Few enough elements to deserialise or index within a ms or two. */
const FEW = 100;

/**
 * Splits a large delta into a sequence of small ones with the same result. A small delta is returned as the
 * only part.
 */
export function splitDelta(delta: ConfigurationDelta): readonly ConfigurationDelta[] {
  if (LONG_SECTIONS.every((name) => (delta[name]?.upserts.length ?? 0) <= FEW)) return [delta];
  const parts: ConfigurationDelta[] = [];
  let rest = delta;
  for (const name of LONG_SECTIONS) {
    const section = delta[name];
    if (!section) continue;
    for (const upserts of chunksOf<unknown>(section.upserts, FEW))
      parts.push({ [name]: { upserts, removals: [] } });
    rest = { ...rest, [name]: { upserts: [], removals: section.removals } };
  }
  return [...parts, rest];
}
