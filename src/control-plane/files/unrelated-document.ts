/**
 * Recognizes a document that the gateway has no use for, without parsing it. kustomize and kubectl accept text that
 * YAML 1.2 forbids, such as an unindented continuation line, so a syntax error in a HelmRelease proves nothing.
 */
import { FOREIGN_POLICY_RESOURCES, groupOfVersion, isConvertedGroup } from '../apis/foreign-policy.js';
import { KINDS } from '../apis/kinds.js';
import { identify } from './identify.js';

/** Returns the kind. Undefined if the text may hold an object that the gateway serves, converts or fails closed on. */
export function unrelatedKindOf(text: string): string | undefined {
  const valuesOf = (pattern: RegExp): readonly string[] =>
    Array.from(text.matchAll(pattern), ([, value = '']) => value);
  const [apiVersion, ...moreVersions] = valuesOf(/^apiVersion: +["']?([\w./-]+)/gm);
  const [kind, ...moreKinds] = valuesOf(/^kind: +["']?(\w+)/gm);
  if (apiVersion === undefined || kind === undefined || kind.endsWith('List')) return undefined;
  // A lost or indented `---` makes the next object part of this document.
  const nested = valuesOf(/[^\n]apiVersion["']?: *["']?([\w.-]+\/\w+)/g);
  if (moreVersions.length + moreKinds.length > 0 || nested.some(isServedGroup)) return undefined;
  if ([apiVersion, ...nested].some(isPolicyGroup)) return undefined;
  const identity = identify({ apiVersion, kind }, () => true);
  return 'foreign' in identity ? identity.foreign : undefined;
}

function isServedGroup(apiVersion: string): boolean {
  return KINDS.some(({ group }) => group === groupOfVersion(apiVersion));
}

function isPolicyGroup(apiVersion: string): boolean {
  const suffix = `.${groupOfVersion(apiVersion)}`;
  return isConvertedGroup(apiVersion) || FOREIGN_POLICY_RESOURCES.some((name) => name.endsWith(suffix));
}
