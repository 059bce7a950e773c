/** Why requests get 404 although an object names their host. No status or Event reports these mistakes. */
import { classNameOf, type Ingress, lacksClass } from '../../control-plane/apis/ingress/ingress.js';
import { objectRefOf } from '../../control-plane/apis/object-ref.js';
import { parentOf } from '../../control-plane/graph/nodes/listener-set.js';
import { remedyOf } from '../../shared/causes/object-problems.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import { editDistance } from '../../shared/util/text/nearest.js';
import { labelOf } from '../management/api/format.js';
import type { Problem } from '../management/api/overview.js';
import { portOf } from '../management/explained-request.js';
import { objectId, routeId } from './object-ids.js';
import type { PlannedObjects } from './object-problems.js';

/** Parentheses, `+` and `$` alone also occur in ordinary paths, such as `/odata/$metadata`. */
const PATTERN = /[*^|\\[]|\.\+|\$$/;

/** Paths of Ingresses that look like regular expressions, and are compared as text. */
export function literalPatterns({ routes }: ProxyConfiguration): readonly Problem[] {
  const found = new Map<string, Problem>();
  for (const { key, rules } of routes)
    for (const { path } of rules.flatMap(({ matches }) => matches)) {
      const subject = path.type !== 'regex' && PATTERN.test(path.value) ? routeId(key) : '';
      if (subject.startsWith('Ingress/'))
        found.set(subject + path.value, {
          severity: 'warning',
          subject,
          cause: `The path ${path.value} is compared as text, so the requests that it describes as a pattern get 404, or match another path.`,
          fix: 'Use a plain prefix, or set pathType: ImplementationSpecific and the annotation nginx.ingress.kubernetes.io/use-regex: "true". Other classes than those of ingress-nginx need trickstercache.org/use-regex.',
        });
    }
  return [...found.values()];
}

/** Other controllers serve Ingresses without an IngressClass, so only a name that resembles a class counts as a mistake. */
export function misspelledClasses(objects: PlannedObjects): readonly Problem[] {
  const classes = servedClasses(objects);
  return withoutClass(objects)
    .filter((ingress) => meantClass(ingress, classes) !== undefined)
    .map((ingress) => classProblem(ingress, classes));
}

/** The problems of the routes and Ingresses that name a host. */
export function problemsOfHost(
  host: string,
  objects: PlannedObjects,
  allProblems: readonly Problem[],
): readonly Problem[] {
  const { cluster } = objects;
  const hasHost = ({ spec }: Ingress): boolean => spec.rules?.some((one) => covers(one.host, host)) ?? false;
  const routes = [...cluster.HTTPRoute.values(), ...cluster.GRPCRoute.values()].filter(({ spec }) =>
    spec.hostnames?.some((name) => covers(name, host)),
  );
  const subjects = new Set(
    [...routes, ...[...cluster.Ingress.values()].filter(hasHost)].map((one) =>
      objectId(objectRefOf(one.kind, one)),
    ),
  );
  return [
    ...withoutClass(objects)
      .filter(hasHost)
      .map((ingress) => classProblem(ingress, servedClasses(objects))),
    ...allProblems.filter(({ id, subject }) => subjects.has(subject) && id !== 'ClassNotServed'),
  ];
}

/** Finds the listeners that match a URL but are not served, and the errors of their Gateways and classes. */
export function refusedListeners(
  url: URL,
  { cluster, statuses }: PlannedObjects,
  allProblems: readonly Problem[],
): { readonly sentences: readonly string[]; readonly problems: readonly Problem[] } {
  const refused = [...statuses].flatMap(({ object, status }) => {
    if (status.shape !== 'gateway' && status.shape !== 'listenerset') return [];
    const id = objectId(object);
    const key = `${object.namespace}/${object.name}`;
    const set = status.shape === 'listenerset' ? cluster.ListenerSet.get(key) : undefined;
    const parent = (set && parentOf(set)) ?? key;
    const gateway = cluster.Gateway.get(parent);
    const subjects = [id, `Gateway/${parent}`, `GatewayClass/${gateway?.spec.gatewayClassName ?? ''}`];
    return ((set ?? gateway)?.spec.listeners ?? [])
      .filter(({ port, protocol }) => port === portOf(url) && `${protocol.toLowerCase()}:` === url.protocol)
      .filter(({ hostname }) => hostname === undefined || covers(hostname, url.hostname))
      .filter(({ name }) => !status.listeners.some((one) => one.name === name && one.sockets.length > 0))
      .map(({ name }) => ({ id, name, subjects }));
  });
  const errors = allProblems.filter(
    ({ severity, subject, condition }) =>
      severity === 'error' &&
      refused.some(
        ({ name, subjects }) => subjects.includes(subject) && (condition?.listener ?? name) === name,
      ),
  );
  // A listener can be served while its Service waits for an address, so any other error is the cause.
  const causes = errors.filter(({ id }) => id !== 'AddressNotAssigned');
  return {
    sentences: refused.map(({ id, name }) => `Listener ${name} of ${labelOf(id)} is not served.`),
    problems: causes.length > 0 ? causes : errors,
  };
}

function covers(name: string | undefined, host: string): boolean {
  return name === host || (name?.startsWith('*.') === true && host.endsWith(name.slice(1)));
}

function withoutClass({ cluster, statuses }: PlannedObjects): readonly Ingress[] {
  const lacking = [...cluster.Ingress.values()].filter((one) => lacksClass(one, cluster.IngressClass));
  if (lacking.length === 0) return [];
  // The configuration file can name a class that has no object.
  const served = new Set([...statuses].map(({ object }) => objectId(object)));
  return lacking.filter((one) => !served.has(objectId(objectRefOf('Ingress', one))));
}

function servedClasses({ cluster, statuses }: PlannedObjects): readonly string[] {
  const own = [...cluster.IngressClass.values()]
    .filter(({ spec }) => spec.controller.startsWith('trickstercache.org/'))
    .map(({ metadata }) => metadata.name);
  const used = [...statuses].flatMap(({ object: { kind, namespace, name } }) => {
    const ingress = kind === 'Ingress' ? cluster.Ingress.get(`${namespace}/${name}`) : undefined;
    return (ingress && classNameOf(ingress)) ?? [];
  });
  return [...new Set([...own, ...used])];
}

/** Allows one wrong letter or two swapped ones. With more, nginx-internal would count as a typo of nginx-external. */
function meantClass(ingress: Ingress, classes: readonly string[]): string | undefined {
  const name = classNameOf(ingress)?.toLowerCase();
  if (name === undefined) return undefined;
  const letters = (word: string): string => word.split('').sort().join('');
  return classes.find((one) => editDistance(name, one) <= (letters(name) === letters(one) ? 2 : 1));
}

function classProblem(ingress: Ingress, classes: readonly string[]): Problem {
  const name = classNameOf(ingress);
  const meant = meantClass(ingress, classes);
  const reason = name === undefined ? 'it names no class' : `IngressClass ${name} does not exist`;
  const suggestion = meant === undefined ? '' : ` Did you mean ${meant}?`;
  return {
    severity: 'warning',
    subject: objectId(objectRefOf('Ingress', ingress)),
    cause: `This gateway does not serve the Ingress, because ${reason}.`,
    ...remedyOf('ClassNotServed'),
    fix: `Give the Ingress a class of this gateway, unless another controller should serve it.${suggestion}`,
  };
}
