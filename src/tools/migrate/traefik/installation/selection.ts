/** Decides which Traefik serves an Ingress or IngressRoute, by the class, namespaces and label selector of its provider. */

import { LEGACY_CLASS_ANNOTATION } from '../../../../control-plane/apis/ingress/ingress.js';
import { selects } from '../../../../control-plane/graph/references/label-selector.js';
import type { SourceObject, Workspace } from '../../conversion.js';
import { pointsToTraefik } from '../../ingress-annotations.js';
import { isIngress } from '../references.js';
import { listOf } from '../router-annotations.js';
import { findWorkloads, type Installation } from './installations.js';

export interface Selection {
  readonly source: SourceObject;
  readonly serving: readonly Installation[];
  /** Says why no Traefik serves the source. It is undefined if the source's Traefik may be missing from the input. */
  readonly problem?: string | undefined;
}

const DEFAULT_CLASS = 'traefik';
/** These releases allow references across namespaces and to ExternalName Services by default. */
const PERMISSIVE_IMAGE = /:v?2\.[0-4]\b/;

/**
 * Returns the setting `name` if Traefik is known to run without it, and so rejects the reference of `source`. Otherwise
 * `''`.
 */
export function missingPermission(name: string, source: SourceObject, traefik?: Installation): string {
  const setting = `${providerOf(source)}.${name}`;
  const isStrict = traefik?.isComplete && !PERMISSIVE_IMAGE.test(traefik.image);
  return isStrict && !traefik.settings.isOn(setting) ? setting : '';
}

function providerOf(source: SourceObject): string {
  return `providers.kubernetes${isIngress(source) ? 'Ingress' : 'CRD'}`;
}

export function classOf(source: SourceObject): string {
  return explicitClassOf(source) || DEFAULT_CLASS;
}

export function isClassless(source: SourceObject): boolean {
  return explicitClassOf(source) === '';
}

function explicitClassOf({ metadata, spec: { ingressClassName: name } }: SourceObject): string {
  return typeof name === 'string' ? name : (metadata.annotations?.[LEGACY_CLASS_ANNOTATION] ?? '');
}

/** Traefik's settings alone name its Gateway, so that the name does not depend on the routes in the input. */
export function classOfGateway([source]: readonly SourceObject[], traefik?: Installation): string {
  if (!traefik) return source ? classOf(source) : DEFAULT_CLASS;
  const names = ['CRD', 'Ingress'].map((one) => filterOf(traefik, `providers.kubernetes${one}.ingressClass`));
  return names.find((name) => name !== '' && name !== DEFAULT_CLASS) ?? DEFAULT_CLASS;
}

/** Traefik serves an Ingress without a class unless its settings exclude it, whatever annotations the Ingress has. */
export function selectTraefiks(
  source: SourceObject,
  all: readonly Installation[],
  workspace: Workspace,
): Selection {
  const { cluster, settings } = workspace;
  const className = explicitClassOf(source);
  const namesTraefik = pointsToTraefik(source, className, cluster);
  const servesClass = (traefik: Installation): boolean => {
    // The settings that are not read may turn on the provider for Ingresses, as the chart does.
    if (!traefik.settings.isOn(providerOf(source)) && (traefik.isComplete || !isIngress(source)))
      return false;
    const wanted = filterOf(traefik, `${providerOf(source)}.ingressClass`);
    const isWanted = (wanted || DEFAULT_CLASS) === classOf(source);
    if (!isIngress(source) || source.spec['ingressClassName'] === undefined) return isWanted;
    // The field names an IngressClass, which files may lack. By default, Traefik serves all that have its controller.
    if (cluster.IngressClass.has(className)) return namesTraefik && (isWanted || !wanted);
    return !settings.hasAllWorkloads && (wanted ? isWanted : namesTraefik);
  };
  const ofClass = all.filter(servesClass);
  const matching = ofClass.filter((one) => excludingSetting(one, source) === undefined);
  // Incomplete settings can choose among several Traefiks, but they never cause a route to be dropped.
  const serving = matching.length > 0 ? matching : ofClass.filter(({ isComplete }) => !isComplete);
  const selection = { source, serving };
  if (serving.length > 0 || !namesTraefik) return selection;
  const [setting] = ofClass.flatMap((one) => excludingSetting(one, source) ?? []);
  const remedy = 'delete it, or add the Traefik that serves it';
  if (setting) return { ...selection, problem: `Traefik ignores it by --${setting}: ${remedy}` };
  const isComplete =
    all.length > 0 && all.filter((one) => one.isComplete).length === findWorkloads(workspace).length;
  const knowsAll = isComplete && (settings.hasAllWorkloads || className === '');
  const problem = `no Traefik in the input serves its class: delete it, or pass --class ${classOf(source)} for a Traefik elsewhere`;
  return knowsAll && settings.fromClass === undefined ? { ...selection, problem } : selection;
}

/** Returns the sources whose Traefik is not in the input. Those without a class are included if any has the default class. */
export function assumedSources(all: readonly SourceObject[], { cluster }: Workspace): SourceObject[] {
  const named = new Set(all.filter((one) => pointsToTraefik(one, explicitClassOf(one), cluster)));
  const hasDefault = [...named].some((one) => classOf(one) === DEFAULT_CLASS);
  return all.filter((one) => named.has(one) || (hasDefault && isClassless(one)));
}

/** A setting with a placeholder excludes nothing, as if Traefik were not in the input. */
function filterOf({ settings }: Installation, name: string): string {
  return settings.hasPlaceholder(name) ? '' : (settings.text(name) ?? '');
}

/** Returns the setting by which Traefik ignores an object of its class. */
function excludingSetting(traefik: Installation, source: SourceObject): string | undefined {
  const { namespace, labels = {} } = source.metadata;
  const provider = providerOf(source);
  const filter = (name: string): string => filterOf(traefik, `${provider}.${name}`);
  if (isClassless(source) && filter('ingressClass')) return `${provider}.ingressClass`;
  const isWatched =
    !filter('namespaces') || traefik.settings.list(`${provider}.namespaces`).includes(namespace);
  if (!isWatched && !source.lacksNamespace) return `${provider}.namespaces`;
  // A comma in parentheses separates values.
  const selector = filter('labelSelector').replace(/\([^()]*\)/g, (list) => list.replaceAll(',', ' '));
  return listOf(selector).every((one) => meets(labels, one)) ? undefined : `${provider}.labelSelector`;
}

/** `requirement` is one part of a label selector, such as `!zone`, `zone=lan` or `zone notin (lan vpn)`. */
function meets(labels: Readonly<Record<string, string>>, requirement: string): boolean {
  const words = requirement.replace(/!=|==?/, ' $& ').split(/[\s()]/);
  const [first = '', operator, ...values] = words.filter((word) => word !== '');
  const isNegated = first.startsWith('!') || operator === '!=' || operator === 'notin';
  const key = first.replace(/^!/, '');
  const expression = { key, operator: operator ? 'In' : 'Exists', values } as const;
  return selects({ matchExpressions: [expression] }, labels) !== isNegated;
}
