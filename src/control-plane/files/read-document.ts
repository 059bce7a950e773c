import { toExactLength } from '../../shared/util/collections/collections.js';
import { isRecord, recordOf, recordsOf } from '../../shared/util/is-record.js';
import { type ForeignPolicy, isConvertedGroup, readForeignPolicy } from '../apis/foreign-policy.js';
import type { KindDescription } from '../apis/kinds.js';
import type { KubernetesObject } from '../apis/meta.js';
import type { AnyObject } from '../apis/objects.js';
import { parseObject } from '../apis/validate.js';
import { type FieldProblem, itemPath } from '../apis/validation/field-problem.js';
import { textAt } from '../kube/client/json.js';
import { type FileProblem, problemNameOf } from './file-problem.js';
import { identify, NO_OBJECT, type RawObject } from './identify.js';
import { resolveWords } from './boolean-words.js';
import { parseWithoutInvalidRules } from './invalid-rules.js';
import { isUnmarkedUtf16 } from './invisible-mistakes.js';
import { type ParsedDocument, parseDocuments, segmentsOf } from './parse-document.js';
import {
  emptyRestrictions,
  failsOnlyHttp,
  hasUnclearTarget,
  isNamedTarget,
  objectRestricts,
  textMayRestrict,
} from './restrictions.js';
import { isTemplate, TEMPLATE, TEMPLATE_VALUE } from './templates.js';
import { remedyOf } from '../../shared/causes/object-problems.js';
import { endpointProblems } from './service-endpoints.js';
import { lenientFormOf } from './lenient-yaml.js';
import { misspelledAnnotations } from './misspelled-annotations.js';
import { unrelatedKindOf } from './unrelated-document.js';
import { DEFAULT_NAMESPACE, objectKey, type ReadObject } from './read-object.js';

/** The contents of a document, valid or not. Line numbers refer to the document. */
export interface DocumentReading {
  readonly objects: readonly ReadObject[];
  /** The keys of invalid objects that the document names. Their last valid version stays in service. */
  readonly faulty: ReadonlySet<string>;
  /** Part of the document is invalid YAML or has no name, so it may describe any object. */
  readonly unclear: boolean;
  /** The ignored objects. */
  readonly foreign: readonly ForeignObject[];
  readonly problems: readonly Omit<FileProblem, 'file'>[];
}

/** An object of a kind that is not read, or a document that is no Kubernetes object. */
export interface ForeignObject {
  readonly kind: string;
  readonly namespace?: string;
  readonly name?: string;
  readonly line: number;
  /** Set if it is a policy for objects of the Gateway API. */
  readonly policy?: ForeignPolicy | undefined;
  /** The object itself, if the reader keeps it. */
  readonly raw?: RawObject;
}

/**
 * Reads the objects in the text of a document. Never throws: unusable input is reported as a problem. `keeps` selects
 * the ignored objects that are kept whole, by default those of the implementations that `migrate` converts. `namespace`
 * is for the objects that state none.
 */
export function readDocument(
  text: string,
  keeps = (raw: RawObject): boolean => isConvertedGroup(String(raw['apiVersion'])),
  namespace?: string,
): DocumentReading {
  const builder = new ReadingBuilder(keeps, namespace);
  const encryption = ENCRYPTIONS.find(({ header }) => text.startsWith(header));
  if (encryption) {
    builder.encrypted(encryption);
    return builder.finished();
  }
  const mayRestrict = (): boolean => isUnmarkedUtf16(text) || textMayRestrict(text);
  for (const document of parseDocuments(text)) {
    if (document.errors.length === 0) readDocumentValue(text, document, builder);
    else if (/apiVersion|kind/.test(text) || mayRestrict()) builder.unreadable(text, document.errors);
    else builder.unknown(text, document.errors);
  }
  if (builder.unclear && mayRestrict()) builder.markRestricting((problem) => !problem.object);
  return builder.finished();
}

/** A repository that was not unlocked may hide a policy. Ansible decrypts the files that it deploys. */
const ENCRYPTIONS = [
  { program: 'git-crypt', header: '\0GITCRYPT', mayRestrict: true },
  { program: 'Ansible Vault', header: '$ANSIBLE_VAULT;', mayRestrict: false },
] as const;

/** Shared by nearly all documents, of which there are as many as objects. */
const NONE_FAULTY: ReadonlySet<string> = new Set();
const NO_PROBLEMS: DocumentReading['problems'] = [];
const NONE_FOREIGN: DocumentReading['foreign'] = [];

class ReadingBuilder {
  readonly objects: ReadObject[] = [];
  readonly faulty = new Set<string>();
  readonly foreign: ForeignObject[] = [];
  readonly problems: Omit<FileProblem, 'file'>[] = [];
  unclear = false;

  constructor(
    readonly keeps: (raw: RawObject) => boolean,
    readonly namespace: string | undefined,
  ) {}

  finished(): DocumentReading {
    const { objects, faulty, foreign, problems, unclear } = this;
    return {
      objects: toExactLength(objects),
      faulty: faulty.size > 0 ? faulty : NONE_FAULTY,
      unclear,
      foreign: foreign.length > 0 ? foreign : NONE_FOREIGN,
      problems: problems.length > 0 ? problems : NO_PROBLEMS,
    };
  }

  markRestricting(isMeant: (problem: Omit<FileProblem, 'file'>) => boolean): void {
    for (const [index, problem] of this.problems.entries())
      if (isMeant(problem)) this.problems[index] = { ...problem, mayRestrict: true };
  }

  encrypted({ program, mayRestrict }: (typeof ENCRYPTIONS)[number]): void {
    this.unclear = true;
    const message = `is encrypted with ${program}`;
    const fix = 'Decrypt the file, or move it out of the directory.';
    this.problems.push({
      severity: 'error',
      line: 1,
      path: '',
      message,
      fix,
      ...(mayRestrict && { mayRestrict }),
      mayBeOfOtherProgram: true,
      isEncrypted: true,
    });
  }

  /** A stray `-` before the first or each key turns a manifest into a list, and lost colons turn it into text. */
  notMapping(text: string, { value, lineOf }: ParsedDocument): void {
    const isList = Array.isArray(value);
    const items = recordsOf(value);
    const isManifest = isList
      ? [...items, Object.fromEntries(items.flatMap((item) => Object.entries(item)))].some(isOfRelevantKind)
      : /\bapiVersion\b/.test(text) || textMayRestrict(text);
    const at = { line: lineOf(''), path: '' };
    if (isList && !isManifest) {
      this.foreign.push({ kind: NO_OBJECT, line: at.line });
      this.problems.push({ ...at, severity: 'note', message: skippedText(NOT_A_MAPPING) });
      return;
    }
    this.unclear = true;
    const problem = isManifest
      ? { message: NOT_AN_OBJECT }
      : { message: NOT_A_MAPPING, mayBeOfOtherProgram: true as const };
    this.problems.push({ ...at, severity: 'error', ...problem });
  }

  /** A document that does not parse and names no kind. It may belong to another program, so it is only a warning. */
  unknown(text: string, [first]: ParsedDocument['errors']): void {
    this.foreign.push({ kind: NO_OBJECT, line: 1 });
    if (!first || isOtherFormat(text)) return;
    const message = `is not valid YAML and is ignored: ${first.message}`;
    this.problems.push({ severity: 'warning', line: first.line, path: '', message });
  }

  unreadable(text: string, errors: ParsedDocument['errors']): void {
    const kind = unrelatedKindOf(text);
    if (kind !== undefined) {
      this.foreign.push({ kind, line: 1 });
      return;
    }
    this.unclear = true;
    const cause = knownCause(text, errors);
    const named = errors.map(({ line, message }) => ({
      severity: 'error' as const,
      line,
      path: '',
      message: `is not valid YAML: ${message}`,
    }));
    this.problems.push(...(cause ? [cause] : named));
  }
}

const NOT_AN_OBJECT = 'must be an object with apiVersion, kind and metadata';
const NOT_A_MAPPING = 'is not a mapping with apiVersion, kind and metadata';

export function skippedText(cause: string): string {
  return `is skipped, because it ${cause}`;
}

/** Whether the gateway would serve an object, or fail closed because of it. */
function isOfRelevantKind(raw: RawObject): boolean {
  if (typeof raw['apiVersion'] !== 'string') return 'kind' in raw && 'spec' in raw;
  return !('foreign' in identify(raw)) || readForeignPolicy(raw)?.restriction !== undefined;
}

/** Templates and JSON with comments are common in repositories, and are not meant to parse as YAML. */
function isOtherFormat(text: string): boolean {
  const start = text.replace(/^---/, '').trimStart();
  return text.includes('{{') || (/^[[{/]/.test(start) && (text.includes('//') || text.includes('/*')));
}

/** The character that decoding substitutes for invalid bytes. */
const LOST = '\uFFFD';

function readDocumentValue(text: string, document: ParsedDocument, builder: ReadingBuilder): void {
  const { value } = document;
  if (!isRecord(value)) builder.notMapping(text, document);
  else if (
    text.includes(LOST) &&
    JSON.stringify(value).includes(LOST) &&
    unrelatedKindOf(text) === undefined
  ) {
    const before = text.slice(0, text.search(/^[^#\n\r\u2028\u2029]*\uFFFD/m));
    builder.unclear = true;
    builder.problems.push({
      severity: 'error',
      line: before.split('\n').length,
      path: '',
      message: 'has characters that are not UTF-8: save the file as UTF-8',
    });
  } else readValue(document, '', builder);
}

/** `prefix` is the path of the value in its document, which is not empty for elements of a List. */
function readValue(
  { value, forKubectl, lineOf: lineInDocument }: Omit<ParsedDocument, 'errors'>,
  prefix: string,
  builder: ReadingBuilder,
): void {
  const lineOf = (path: string): number => lineInDocument(join(prefix, path));
  if (!isRecord(value)) {
    builder.unclear = true;
    builder.problems.push({ severity: 'error', line: lineOf(''), path: prefix, message: NOT_AN_OBJECT });
    return;
  }
  const items = itemsOf(value);
  if (items) {
    const others = itemsOf(recordOf(forKubectl));
    for (const [index, item] of items.entries()) {
      const part = { value: item, forKubectl: others?.[index], lineOf: lineInDocument };
      readValue(part, join(prefix, itemPath('items', index)), builder);
    }
    return;
  }
  const written = inNamespace(value, builder.namespace);
  const { raw, warnings } = isRecord(forKubectl)
    ? resolveWords(written, forKubectl, schemaProblems)
    : { raw: written, warnings: [] };
  for (const { path, message } of warnings)
    builder.problems.push({
      severity: 'warning',
      line: lineOf(path),
      object: namesOf(raw),
      path: shownPath(raw, path),
      message,
    });
  readObject(raw, lineOf, builder);
}

function schemaProblems(raw: RawObject): readonly FieldProblem[] {
  const identity = identify(raw, objectRestricts);
  if (!('description' in identity)) return [];
  const parsed = parseObject(identity.description.kind, completed(raw, identity.description), 'strict');
  return 'problems' in parsed ? parsed.problems : [];
}

/** Sets the namespace for every kind. `completed` removes it from cluster-scoped objects. */
function inNamespace(raw: RawObject, namespace: string | undefined): RawObject {
  const { metadata } = raw;
  if (namespace === undefined || !isRecord(metadata)) return raw;
  return { ...raw, metadata: { ...metadata, namespace: metadata['namespace'] ?? namespace } };
}

/** Returns the items of a List, or of a typed list from the API (`HTTPRouteList`), whose items omit their kind. */
export function itemsOf({ kind, apiVersion, items: listed }: RawObject): readonly unknown[] | undefined {
  if (!Array.isArray(listed) || typeof kind !== 'string' || !kind.endsWith('List')) return undefined;
  const items: readonly unknown[] = listed;
  if (kind === 'List') return items;
  const each = { apiVersion, kind: kind.slice(0, -'List'.length) };
  return items.map((item) => (isRecord(item) ? { ...each, ...item } : item));
}

function readObject(raw: RawObject, lineOf: (path: string) => number, builder: ReadingBuilder): void {
  const identity = identify(raw, objectRestricts);
  const names = namesOf(raw);
  const report = ({ path, message }: FieldProblem, standIn?: AnyObject): void => {
    // The status of a policy's substitute states the effect, unless the mistake has changed its identity.
    const remedy = standIn && !path.startsWith('metadata') ? {} : remedyOf('ManifestRejected');
    const isPlaceholder = isTemplate(message) || isSecretPlaceholder(raw, path);
    const problem = isPlaceholder
      ? { path, message: TEMPLATE_VALUE, template: 'value' as const }
      : { path, message, ...remedy };
    const severity = isPlaceholder ? 'warning' : 'error';
    builder.problems.push({
      severity,
      line: lineOf(path),
      object: names,
      ...problem,
      path: shownPath(raw, path),
    });
  };
  const markLost = (meant: readonly KindDescription[] = []): void => {
    const kinds =
      meant.length === 1
        ? [meant[0]?.kind]
        : [undefined, ...meant.flatMap(({ kind }) => (kind === 'Ingress' ? kind : []))];
    if (kinds.some((kind) => objectRestricts(raw, kind)))
      builder.markRestricting(({ object }) => object === names);
  };
  if ('foreign' in identity) {
    builder.foreign.push({
      ...names,
      kind: identity.foreign,
      line: lineOf(''),
      policy: readForeignPolicy(raw),
      ...(builder.keeps(raw) && { raw }),
    });
    return;
  }
  if ('problem' in identity) {
    addFaulty(names, identity.meant, builder);
    report(identity.problem);
    markLost(identity.meant);
    return;
  }
  const { description } = identity;
  const whole = completed(raw, description);
  const origin = { lineOf, ...namespaceFlagOf(names, description) };
  const parsed = parseObject(description.kind, whole, 'strict');
  if ('problems' in parsed) {
    const rest = parseWithoutInvalidRules(whole, parsed.problems);
    if (rest) {
      for (const problem of rest.skippedRules) report(problem, rest.object);
      accept(raw, { key: keyOf(rest.object), object: rest.object, ...origin }, builder);
      return;
    }
    addFaulty(names, [description], builder);
    const object = closingPolicy(whole, parsed.problems);
    for (const problem of parsed.problems) report(problem, object);
    if (object) builder.objects.push({ key: keyOf(object), object, standsIn: true, ...origin });
    if (!object || hasUnclearTarget(raw, parsed.problems)) markLost();
    return;
  }
  accept(raw, { key: keyOf(parsed.object), object: parsed.object, ...origin }, builder);
}

function namespaceFlagOf(
  { namespace }: ReturnType<typeof namesOf>,
  { namespaced }: KindDescription,
): Pick<ReadObject, 'lacksNamespace'> {
  return namespaced && namespace === undefined ? { lacksNamespace: true } : {};
}

/** A key that no Secret may have, such as `admin:password`, is likely a value with a misplaced colon. */
function shownPath({ kind }: RawObject, path: string): string {
  if (kind !== 'Secret' || path.startsWith('metadata')) return path;
  return path.replace(/\["(?![\w.-]+"\])[^]*/, '[an invalid key]');
}

/** The problems of a Secret quote none of its values, so their messages show no placeholder. */
function isSecretPlaceholder(raw: RawObject, path: string): boolean {
  if (raw['kind'] !== 'Secret') return false;
  return isTemplate(textAt(raw, ...segmentsOf(path).map(String)) ?? '');
}

/** A Service with an invalid endpoint keeps its last valid version. If it has none, its other endpoints are served. */
function accept(raw: RawObject, read: ReadObject, builder: ReadingBuilder): void {
  const { key, object, lineOf } = read;
  const at = (problem: FieldProblem) => ({
    line: lineOf(problem.path),
    object: problemNameOf(object),
    ...problem,
  });
  for (const problem of [...emptyRestrictions(raw), ...misspelledAnnotations(object)])
    builder.problems.push({ severity: 'warning', ...remedyOf('NoEffect'), ...at(problem) });
  const invalid = object.kind === 'Service' ? endpointProblems(object) : [];
  for (const problem of invalid)
    builder.problems.push({ severity: 'error', ...at(problem), ...remedyOf('ManifestRejected') });
  if (invalid.length > 0) builder.faulty.add(key);
  builder.objects.push(invalid.length > 0 ? { ...read, standsIn: true } : read);
}

function keyOf(object: AnyObject): string {
  const { metadata }: KubernetesObject = object;
  return objectKey(object.kind, metadata.namespace, metadata.name);
}

function addFaulty(
  { name, namespace }: ReturnType<typeof namesOf>,
  kinds: readonly KindDescription[],
  builder: ReadingBuilder,
): void {
  for (const { kind, namespaced } of kinds)
    if (name === undefined) builder.unclear = true;
    else builder.faulty.add(objectKey(kind, namespaced ? (namespace ?? DEFAULT_NAMESPACE) : undefined, name));
}

/**
 * Applies what a client and the API server do before validation: the default namespace, and a Secret's `stringData`.
 */
function completed(raw: RawObject, { kind, namespaced }: KindDescription): RawObject {
  const complete = isRecord(raw['metadata'])
    ? { ...raw, metadata: withNamespace(raw['metadata'], namespaced) }
    : raw;
  return kind === 'Secret' ? withEncodedStrings(complete) : complete;
}

function withNamespace({ namespace, ...metadata }: RawObject, namespaced: boolean): RawObject {
  return namespaced ? { ...metadata, namespace: namespace ?? DEFAULT_NAMESPACE } : metadata;
}

function withEncodedStrings({ stringData, ...secret }: RawObject) {
  if (!isRecord(stringData))
    return stringData === undefined || stringData === null ? secret : { ...secret, stringData };
  const encoded = Object.entries(stringData).map(([key, text]): [string, unknown] => [
    key,
    typeof text === 'string' ? Buffer.from(text).toString('base64') : text,
  ]);
  return { ...secret, data: { ...recordOf(secret['data']), ...Object.fromEntries(encoded) } };
}

/** The identity that the object declares, as far as it is present. */
export function namesOf(raw: RawObject) {
  const { name, namespace } = recordOf(raw['metadata']);
  return {
    kind: typeof raw['kind'] === 'string' ? raw['kind'] : 'object',
    ...(typeof namespace === 'string' && { namespace }),
    ...(typeof name === 'string' && { name }),
  };
}

function join(prefix: string, path: string): string {
  return prefix === '' || path === '' || path.startsWith('[') ? `${prefix}${path}` : `${prefix}.${path}`;
}

/** Detects common causes of invalid YAML that the parser's messages do not name. */
function knownCause(text: string, errors: ParsedDocument['errors']): Omit<FileProblem, 'file'> | undefined {
  const lines = text.split('\n');
  const template = errors.find(({ line }) => isTemplate(lines[line - 1] ?? ''));
  if (template)
    return { severity: 'warning', line: template.line, path: '', message: TEMPLATE, template: 'file' };
  // JSON may have tabs anywhere.
  if (/^\s*[{[]/.test(text)) return undefined;
  for (const [pattern, message] of CAUSES) {
    const index = lines.findIndex((line) => pattern.test(line));
    if (index >= 0) return { severity: 'error', line: index + 1, path: '', message };
  }
  const lenient = errors[0] && lenientFormOf(text, errors[0]);
  return lenient && { severity: 'error', path: '', ...lenient };
}

const CAUSES: readonly (readonly [line: RegExp, message: string])[] = [
  [/^ *\t\s*\S/, 'is indented with a tab: YAML allows only spaces'],
  [/^\s*(```|~~~)/, 'contains a Markdown code fence: remove that line'],
];

/**
 * Replaces an invalid policy that would restrict access, so that its targets fail closed until it is fixed.
 * Undefined for other objects, and if the targets cannot be determined.
 */
function closingPolicy(raw: RawObject, problems: readonly FieldProblem[]): AnyObject | undefined {
  const { kind, apiVersion, metadata, spec } = raw;
  if (kind !== 'TricksterTrafficPolicy' || !isRecord(spec) || !isRecord(metadata)) return undefined;
  if (!objectRestricts(raw)) return undefined;
  const { name, namespace } = metadata;
  const targetRefs = usableTargets(spec);
  const targetSelectors = usableSelectors(spec['targetSelectors'], { name, namespace });
  if (targetRefs.length + targetSelectors.length === 0 || typeof name !== 'string') return undefined;
  const closing = {
    ...(targetRefs.length > 0 && { targetRefs }),
    ...(targetSelectors.length > 0 && { targetSelectors }),
  };
  // Not strict: the graph closes a target that is still invalid.
  const parsed = parseObject(kind, { apiVersion, kind, metadata: { name, namespace }, spec: closing });
  return 'problems' in parsed
    ? undefined
    : Object.assign(
        { invalidField: problems[0]?.path ?? '', failsOnlyHttp: failsOnlyHttp(raw, spec) },
        parsed.object,
      );
}

/** An invalid selector closes all objects of its kind. */
function usableSelectors(listed: unknown, metadata: object): readonly object[] {
  const selectors: readonly unknown[] = Array.isArray(listed) ? listed : [listed];
  return selectors.filter(isRecord).map((selector) => {
    const parsed = parseObject('TricksterTrafficPolicy', { metadata, spec: { targetSelectors: [selector] } });
    return 'problems' in parsed ? { kind: selector['kind'] } : selector;
  });
}

/** Returns each target that has a kind and a name. Its other fields may be the reason why the policy is invalid. */
function usableTargets(spec: Readonly<Record<string, unknown>>): readonly object[] {
  const listed = spec['targetRefs'] ?? spec['targetRef'];
  const targets: readonly unknown[] = Array.isArray(listed) ? listed : [listed];
  return targets.filter(isNamedTarget).map(({ kind, name, sectionName }) => ({
    kind,
    name,
    ...(typeof sectionName === 'string' && { sectionName }),
  }));
}
