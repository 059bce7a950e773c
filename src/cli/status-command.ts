import { stringify } from 'yaml';

import type { StoredCondition } from '../apis/meta.js';
import type { ObjectRef, ParentReference } from '../apis/object-ref.js';
import { isBad } from '../planning/condition-state.js';
import { OperatorError } from '../util/errors.js';
import { queryManagement } from './query-management.js';
import { kindNamed } from './kind-names.js';

export interface StatusOptions {
  /** Base URL of the management port. */
  readonly mgmt: string;
  readonly namespace?: string;
  readonly allNamespaces?: boolean;
  readonly output?: string;
}

/** One element of what `/trickster/status` answers. */
interface ShownStatus {
  readonly object: ObjectRef;
  readonly status: Conditioned;
}

/** `trickster-gateway status`: the conditions of everything a running process knows, worst first. */
export async function statusCommand(name: string | undefined, options: StatusOptions): Promise<string> {
  const kind = name === undefined ? undefined : kindNamed(name);
  const planned = (await fetchStatuses(options.mgmt)).filter((each) => isAsked(each, kind, options));
  switch (options.output) {
    case 'json':
      return `${JSON.stringify(planned, undefined, 2)}\n`;
    case 'yaml':
      return stringify(planned);
    case undefined:
    case 'wide':
      return `${kind === undefined ? await problemLines(options.mgmt) : ''}${table(planned.flatMap(rowsOf), options.output === 'wide')}`;
    default:
      throw new OperatorError('ERR_USAGE', `output ${options.output} is not one of wide, yaml, json`);
  }
}

async function fetchStatuses(mgmt: string): Promise<readonly ShownStatus[]> {
  // Our own process's answer; its shape is this type's.
  return (await queryManagement(mgmt, '/trickster/status')) as readonly ShownStatus[];
}

/** What is wrong beyond what the status of an object says: files, and the configuration. */
async function problemLines(mgmt: string): Promise<string> {
  // Our own process's answer again.
  const problems = (await queryManagement(mgmt, '/trickster/problems')) as readonly string[];
  return problems.map((problem) => `BAD ${problem.replaceAll('\n', '\n    ')}\n`).join('');
}

function isAsked({ object }: ShownStatus, kind: string | undefined, options: StatusOptions): boolean {
  if (kind !== undefined && object.kind !== kind) return false;
  if (options.allNamespaces === true || options.namespace === undefined) return true;
  return object.namespace === '' || object.namespace === options.namespace;
}

interface Row {
  readonly name: string;
  readonly part: string;
  readonly conditions: readonly StoredCondition[];
}

/** The members of a stored status that hold conditions; which of them are there depends on the kind. */
interface Conditioned {
  readonly conditions?: readonly StoredCondition[];
  readonly listeners?: readonly Part[];
  readonly parents?: readonly Part[];
  readonly ancestors?: readonly Part[];
  /** All that an Ingress has. */
  readonly loadBalancer?: {
    readonly ingress?: readonly { readonly ip?: string; readonly hostname?: string }[];
  };
}

interface Part {
  readonly name?: string;
  readonly attachedRoutes?: number;
  readonly parentRef?: ParentReference;
  readonly ancestorRef?: ParentReference;
  readonly conditions?: readonly StoredCondition[];
}

function rowsOf({ object, status }: ShownStatus): Row[] {
  const name = `${object.kind} ${object.namespace === '' ? '' : `${object.namespace}/`}${object.name}`;
  const { conditions, listeners = [], parents = [], ancestors = [], loadBalancer } = status;
  return [
    ...(loadBalancer ? [{ name, part: describeAddresses(loadBalancer), conditions: [] }] : []),
    ...(conditions ? [{ name, part: '', conditions }] : []),
    ...[...listeners, ...parents, ...ancestors].map((part) => ({
      name,
      part: describePart(part),
      conditions: part.conditions ?? [],
    })),
  ];
}

function describeAddresses({ ingress = [] }: NonNullable<Conditioned['loadBalancer']>): string {
  const addresses = ingress.flatMap(({ ip, hostname }) => ip ?? hostname ?? []);
  return addresses.length === 0 ? 'without an address' : `at ${addresses.join(', ')}`;
}

function describePart({ name, attachedRoutes = 0, parentRef, ancestorRef }: Part): string {
  const reference = parentRef ?? ancestorRef;
  if (!reference) return `listener ${name ?? ''} (${String(attachedRoutes)} routes)`;
  const section = reference.sectionName === undefined ? '' : `/${reference.sectionName}`;
  return `${parentRef ? 'on' : 'for'} ${reference.kind} ${reference.name}${section}`;
}

function table(rows: readonly Row[], wide: boolean): string {
  if (rows.length === 0) return 'nothing to show\n';
  const worst = (row: Row): number => row.conditions.filter(isBad).length;
  const sorted = [...rows].sort((a, b) => worst(b) - worst(a) || a.name.localeCompare(b.name, 'en'));
  return sorted.map((row) => lineOf(row, wide)).join('');
}

function lineOf({ name, part, conditions }: Row, wide: boolean): string {
  const bad = conditions.filter(isBad);
  const head = `${bad.length === 0 ? 'ok ' : 'BAD'} ${name}${part === '' ? '' : ` ${part}`}\n`;
  const shown = wide ? conditions : bad;
  return (
    head +
    shown
      .map(({ type, status, reason, message }) => `      ${type}=${status} ${reason}: ${message}\n`)
      .join('')
  );
}
