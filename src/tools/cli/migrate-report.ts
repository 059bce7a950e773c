import type { Finding } from '../../control-plane/ingress/migrate/finding.js';
import type { Migration } from '../../control-plane/ingress/migrate/migrate-ingresses.js';
import { count } from '../../shared/util/text/format-text.js';

/** One line for each thing that the user must know or do. */
export function describeFindings({ served, events, hostsLosingHttps }: Migration): string {
  const ofConfigMaps = events.map(
    ({ object, message }) => `ConfigMap ${object.namespace}/${object.name}: ${message}\n`,
  );
  return served
    .flatMap(({ ingress: { metadata }, findings }) =>
      findings.map(
        ({ what, message }) => `Ingress ${metadata.namespace}/${metadata.name}: ${what} ${message}\n`,
      ),
    )
    .concat(ofConfigMaps, describeLostHttps(hostsLosingHttps))
    .join('');
}

function describeLostHttps(hosts: readonly string[]): string {
  if (hosts.length === 0) return '';
  const listed = `${hosts.slice(0, 3).join(', ')}${hosts.length > 3 ? ` and ${hosts.length - 3} more` : ''}`;
  return `No certificate for ${listed}: the routes serve HTTP only, without the self-signed fallback certificate. To keep HTTPS, add spec.tls or set tls.default_certificate to a Secret\n`;
}

/** One line: what came of what. */
export function summarize(migration: Migration): string {
  const { objects, served, others } = migration;
  const { closed, different } = readinessOf(migration);
  const parts = [
    `${count(served.length, 'Ingress', 'Ingresses')} became ${countKinds(objects)}`,
    ...(closed > 0 ? [`${closed} not served until fixed`] : []),
    ...(different > 0 ? [`${different} with differences`] : []),
    ...(others.length > 0 ? [`${others.length} of other controllers skipped`] : []),
  ];
  return `${parts.join('; ')}\n`;
}

/** How ready everything is, in numbers, and what stands in the way, most frequent first. */
export function describeReadiness(migration: Migration): string {
  const { served, others } = migration;
  if (served.length + others.length === 0) return 'no Ingress found\n';
  const { ready, different, closed } = readinessOf(migration);
  const hosts = new Set(
    served.flatMap(({ ingress }) => (ingress.spec.rules ?? []).map(({ host = '*' }) => host)),
  );
  const namespaces = new Set(served.map(({ ingress }) => ingress.metadata.namespace));
  const row = (number: number, meaning: string): string => {
    const share = served.length === 0 ? 0 : Math.floor((number / served.length) * 100);
    return `${String(number).padStart(6)}  ${`${share} %`.padStart(5)}  ${meaning}\n`;
  };
  return [
    `${count(served.length, 'Ingress', 'Ingresses')} with ${count(hosts.size, 'host')} in ${count(namespaces.size, 'namespace')}\n`,
    row(ready, 'behave as before'),
    row(different, 'are served, with differences'),
    row(closed, 'are not served until something is fixed'),
    ...(others.length > 0
      ? [`${String(others.length).padStart(6)}         of other controllers, not counted\n`]
      : []),
    ...obstacles(served.flatMap(({ findings }) => findings.filter(({ effect }) => effect !== 'none'))),
  ].join('');
}

function readinessOf({ served }: Migration): Readonly<Record<'ready' | 'different' | 'closed', number>> {
  const effects = served.map(
    ({ findings }) => new Set(findings.map(({ effect }) => effect).filter((effect) => effect !== 'none')),
  );
  const closed = effects.filter((effect) => effect.has('closed')).length;
  const ready = effects.filter((effect) => effect.size === 0).length;
  return { ready, closed, different: served.length - ready - closed };
}

function obstacles(findings: readonly Finding[]): readonly string[] {
  const counts = [...Map.groupBy(findings, ({ what }) => what.replace(/\[\d+\]/g, '[]'))]
    .map(([what, { length }]) => [what, length] as const)
    .sort(([a, x], [b, y]) => y - x || a.localeCompare(b, 'en'));
  if (counts.length === 0) return [];
  return [
    '\nwhat to look at (`migrate` without --check says why):\n',
    ...counts.map(([what, number]) => `${String(number).padStart(6)}  ${what}\n`),
  ];
}

/** Returns how many objects of each kind there are, such as `1 Gateway, 2 HTTPRoute`. */
export function countKinds(objects: readonly { readonly kind?: unknown }[]): string {
  const kinds = [...Map.groupBy(objects, ({ kind }) => String(kind))];
  return kinds.map(([kind, { length }]) => `${length} ${kind}`).join(', ') || 'nothing';
}
