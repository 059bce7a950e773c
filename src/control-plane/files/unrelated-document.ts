/**
 * Recognizes a document that the gateway has no use for, without parsing it. kustomize and kubectl accept text that
 * YAML 1.2 forbids, such as an unindented continuation line, so a syntax error in a HelmRelease proves nothing.
 */
import { FOREIGN_POLICY_RESOURCES, groupOfVersion, isConvertedGroup } from '../apis/foreign-policy.js';
import { identify } from './identify.js';

/** A lost or misindented `---` makes the next object part of this document, and a Helm action can expand to objects. */
const FURTHER_OBJECTS = /^ {0,2}\{\{|^ {1,2}---|^ (?:apiVersion|kind):/m;
/** The policies of products that the gateway does not know are still reported by their targets. */
const GATEWAY_API_TARGET = /\bkind: *["']?(?:Gateway|ListenerSet|[A-Z]+Route|Service|Ingress)\b/;

/** Returns the kind. Undefined if the text may hold an object that the gateway serves, converts or fails closed on. */
export function unrelatedKindOf(text: string): string | undefined {
  const onlyValue = (pattern: RegExp): string | undefined => {
    const [first, second] = text.matchAll(pattern);
    return second ? undefined : first?.[1];
  };
  const apiVersion = onlyValue(/^apiVersion: *["']?([\w./-]+)/gm);
  const kind = onlyValue(/^kind: *["']?(\w+)/gm);
  if (apiVersion === undefined || kind === undefined || kind.endsWith('List') || FURTHER_OBJECTS.test(text))
    return undefined;
  const isPolicy =
    kind !== 'HelmRelease' && /\btarget(?:Ref|Selectors)/.test(text) && GATEWAY_API_TARGET.test(text);
  if (isPolicy || isPolicyGroup(apiVersion)) return undefined;
  const identity = identify({ apiVersion, kind }, () => true);
  return 'foreign' in identity ? identity.foreign : undefined;
}

function isPolicyGroup(apiVersion: string): boolean {
  const suffix = `.${groupOfVersion(apiVersion)}`;
  return isConvertedGroup(apiVersion) || FOREIGN_POLICY_RESOURCES.some((name) => name.endsWith(suffix));
}
