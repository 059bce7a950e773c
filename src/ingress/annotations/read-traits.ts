import type { ConfigMap } from '../../apis/core/index.js';
import type { Ingress } from '../../apis/ingress/index.js';
import type { ConfiguredNames } from '../../graph/nodes/class-parameters.js';
import type { ConfigMaps } from '../tracked-objects.js';
import { defaultsFor, type NginxDefaults } from '../nginx-defaults.js';
import { AnnotationReader } from './annotation-reader.js';
import { closedWhereUnguarded, type IngressTraits, mergeTraits } from './ingress-traits.js';
import { NGINX_DIALECT } from './nginx/nginx-dialect.js';
import { uncountedAnnotations } from './nginx/uncounted.js';
import { TRICKSTER_DIALECT } from './trickster/trickster-dialect.js';

/** The annotations of one controller, and what they ask for. */
export interface Dialect {
  readonly prefix: string;
  /** Each reads the annotations of one matter. */
  readonly readers: readonly TraitReader[];
}

export type TraitReader = (
  annotations: AnnotationReader,
  ingress: Ingress,
  context: ReadingContext,
) => IngressTraits;

/** What annotations may name. */
export interface ReadingContext {
  readonly configMaps: ConfigMapsByName;
  /** Absent: no ConfigMap of ingress-nginx counts. */
  readonly nginx?: NginxDefaults | undefined;
  /** Names in the configuration file; absent: nobody knows them. */
  readonly names?: KnownNames | undefined;
}

export type KnownNames = Pick<ConfiguredNames, 'caches' | 'negativeCaches'>;

/** Those of the namespace of an Ingress that its annotations name. */
export type ConfigMapsByName = ReadonlyMap<string, ConfigMap>;

const NONE: IngressTraits = {};

/** Names of annotations whose value is the name of a ConfigMap. */
const OF_CONFIG_MAPS = ['custom-headers', 'auth-proxy-set-headers', 'fastcgi-params-configmap'].map(
  (name) => NGINX_DIALECT.prefix + name,
);

/** Keys of the ConfigMaps that annotations of an Ingress name. */
export function configMapKeysOf({ metadata }: Ingress): readonly string[] {
  return OF_CONFIG_MAPS.flatMap((annotation) => {
    const name = metadata.annotations?.[annotation]?.trim().split('/').at(-1) ?? '';
    return name === '' ? [] : [`${metadata.namespace}/${name}`];
  });
}

/** These ConfigMaps, as far as they are there. */
export function configMapsFor(ingress: Ingress, all: ConfigMaps): readonly ConfigMap[] {
  return configMapKeysOf(ingress).flatMap((key) => all.get(key) ?? []);
}

/** What the annotations of an Ingress ask for; those of ingress-nginx only where they are supported. */
export function readTraits(
  ingress: Ingress,
  {
    supportsNginx,
    configMaps,
    names,
    nginx,
  }: {
    readonly supportsNginx: boolean;
    readonly configMaps: readonly ConfigMap[];
    readonly names?: KnownNames | undefined;
    readonly nginx?: NginxDefaults | undefined;
  },
): IngressTraits {
  const context = { configMaps: new Map(configMaps.map((one) => [one.metadata.name, one])), names, nginx };
  const dialects = supportsNginx ? [NGINX_DIALECT, TRICKSTER_DIALECT] : [TRICKSTER_DIALECT];
  const parts = dialects.flatMap(({ prefix, readers }) => {
    const annotations = new AnnotationReader(
      prefix,
      ingress.metadata.annotations,
      prefix === NGINX_DIALECT.prefix && nginx ? defaultsFor(ingress, nginx, prefix) : undefined,
    );
    if (annotations.isEmpty && prefix === TRICKSTER_DIALECT.prefix) return [];
    const read = readers.map((reader) => reader(annotations, ingress, context));
    return [...read, { problems: annotations.problems() }];
  });
  const uncounted = supportsNginx ? [] : uncountedAnnotations(ingress, NGINX_DIALECT.prefix);
  const all = uncounted.length > 0 ? [...parts, { problems: uncounted }] : parts;
  return all.length === 0 ? NONE : closedWhereUnguarded(mergeTraits(all));
}
