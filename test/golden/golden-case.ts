import { parseAllDocuments, stringify } from 'yaml';

import { withForeignPolicies } from '../../src/control-plane/apis/cluster-snapshot.js';
import { type ForeignPolicy, readForeignPolicy } from '../../src/control-plane/apis/foreign-policy.js';
import { KINDS } from '../../src/control-plane/apis/kinds.js';
import type { AnyObject } from '../../src/control-plane/apis/objects.js';
import type { Condition } from '../../src/control-plane/apis/meta.js';
import type { StatusAddress } from '../../src/control-plane/graph/addresses/address-outcome.js';
import {
  DEFAULT_CLASS_PARAMETERS,
  type ClassParameters,
} from '../../src/control-plane/graph/nodes/class-parameters.js';
import type { CertificatePair } from '../../src/control-plane/graph/libraries.js';
import { translate } from '../../src/control-plane/translation/translate.js';
import type { Translation } from '../../src/control-plane/translation/translation.js';
import type { GeoDatabase } from '../../src/shared/ir/geoip.js';
import { clusterFrom, objectFrom } from '../support/translation/cluster.js';
import { fakeLibraries } from '../support/translation/fake-libraries.js';
import { testInput, testSettings } from '../support/translation/settings.js';

/** A document without `kind` at the head of a case. */
interface CaseOptions {
  /** `namespace/name`. */
  readonly nginxConfigMap?: string;
  /** Objects are not checked as the API server would: an older CRD let them through. */
  readonly invalid?: boolean;
  readonly allowsExternalNames?: boolean;
  readonly defaults?: Partial<ClassParameters>;
  /** The GeoIP databases that the configuration file names. */
  readonly geoDatabases?: readonly GeoDatabase[];
  /** A Secret, `namespace/name`. */
  readonly defaultCertificate?: string;
  /** `null`: no published Service is configured. */
  readonly published?: readonly StatusAddress[] | null;
  /** Of the published Service. */
  readonly ports?: readonly string[];
  /** By Secret: what was usable before. */
  readonly lastGood?: Readonly<Record<string, CertificatePair>>;
}

export interface GoldenCase {
  readonly options: CaseOptions;
  readonly objects: readonly AnyObject[];
  readonly foreignPolicies: readonly ForeignPolicy[];
}

export function readCase(text: string): GoldenCase {
  const documents = parseAllDocuments(text).map((document) => document.toJS() as Record<string, unknown>);
  const [first, ...rest] = documents;
  const hasOptions = first !== undefined && first['kind'] === undefined;
  const options: CaseOptions = hasOptions ? first : {};
  const raw = hasOptions ? rest : documents;
  return {
    options,
    foreignPolicies: raw.filter(isForeign).flatMap((one) => readForeignPolicy(one) ?? []),
    objects: raw
      .filter((one) => !isForeign(one))
      .map((one) => objectFrom(withUid(one), options.invalid === true ? 'tolerant' : 'strict')),
  };
}

function isForeign({ kind }: Record<string, unknown>): boolean {
  return KINDS.every((known) => known.kind !== kind);
}

/** What the API server fills in. */
function withUid(raw: Record<string, unknown>): Record<string, unknown> {
  return { ...raw, metadata: { generation: 1, ...(raw['metadata'] as object) } };
}

export function runCase(
  { options, foreignPolicies }: GoldenCase,
  objects: readonly AnyObject[],
): Translation {
  const settings = testSettings({
    defaults: { ...DEFAULT_CLASS_PARAMETERS, ...options.defaults },
    ...(options.allowsExternalNames === true && { allowsExternalNames: true }),
    ...(options.geoDatabases && { names: { ...testSettings().names, geoDatabases: options.geoDatabases } }),
    ...(options.nginxConfigMap !== undefined && {
      ingress: { ...testSettings().ingress, nginxConfigMap: options.nginxConfigMap },
    }),
    ...(options.defaultCertificate !== undefined && {
      defaultCertificate: { secret: options.defaultCertificate },
    }),
  });
  const libraries = fakeLibraries({ lastGoodCertificate: (secret) => options.lastGood?.[secret] });
  const { published, ports } = options;
  const input = testInput(withForeignPolicies(clusterFrom(objects), foreignPolicies), {
    ...(published !== undefined && { publishedAddresses: published ?? undefined }),
    ...(ports && { publishedPorts: { service: 'infra/edge', ports } }),
  });
  return translate(settings, libraries, input);
}

/** Readable and the same for equal translations: empty sections and defaults that every case has are left out. */
export function printCase({
  configuration,
  statuses,
  events,
  infrastructure,
  obsoleteServices,
}: Translation): string {
  const sections: readonly [string, readonly unknown[]][] = Object.entries(configuration);
  const filled = sections.filter(([, section]) => section.length > 0);
  return stringify(
    {
      configuration: JSON.parse(JSON.stringify(Object.fromEntries(filled), leaveOut)) as unknown,
      statuses: statuses.map(({ object, generation, status }) => ({
        object: `${object.kind} ${object.namespace}${object.namespace === '' ? '' : '/'}${object.name}`,
        generation,
        ...shorten(status.shape === 'gatewayclass' ? { conditions: status.conditions } : status),
      })),
      ...(infrastructure.length > 0 && { infrastructure }),
      ...(obsoleteServices.length > 0 && { obsoleteServices }),
      events: events.map(
        ({ object, type, reason, message }) =>
          `${type} ${object.kind} ${object.namespace}/${object.name} ${reason}: ${message}`,
      ),
    },
    { lineWidth: 0, aliasDuplicateObjects: false },
  );
}

/** Conditions and kinds on one line each. */
function shorten(value: object): object {
  return JSON.parse(
    JSON.stringify(value, (key, part: unknown) => {
      if (key === 'conditions' && Array.isArray(part)) {
        return (part as readonly Condition[]).map(
          ({ type, status, reason, message }) => `${type} ${status} ${reason}: ${message}`,
        );
      }
      if (key === 'supportedKinds' && Array.isArray(part)) {
        return (part as readonly { readonly kind: string }[]).map(({ kind }) => kind).join(', ');
      }
      return part;
    }),
  ) as object;
}

function leaveOut(key: string, value: unknown): unknown {
  // The steps have a golden file of their own.
  if (key === 'steps') return undefined;
  return key === 'settings' || key === 'connectTimeoutMs' || key === 'loadBalancing' ? undefined : value;
}
