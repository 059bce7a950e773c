import type { NamespacedName } from '../../../shared/formats/object-keys.js';
import type { Ingress } from '../../apis/ingress/ingress.js';
import type { ConfiguredNames } from '../../graph/nodes/class-parameters.js';
import type { NginxDefaults } from '../nginx-defaults.js';
import type { IngressSettings } from '../settings.js';
import type { ConfigMaps } from '../tracked-objects.js';
import type { AnnotationProblem, AnnotationReader } from './annotation-reader.js';
import type { IngressFeatures } from './ingress-features.js';

/** The annotations of one controller. */
export interface Dialect {
  readonly prefix: string;
  /** Each reader translates the annotations of one feature. */
  readonly readers: readonly FeatureReader[];
}

type FeatureReader = (
  annotations: AnnotationReader,
  context: ReadingContext,
  ingress: Ingress,
) => IngressFeatures;

/** What the annotations of one Ingress can refer to. */
export interface ReadingContext {
  /** A problem that all Ingresses of the class have. */
  readonly classProblem?: AnnotationProblem | undefined;
  /** The namespace of the Ingress. */
  readonly namespace: string;
  readonly settings: IngressSettings;
  readonly configMaps: ConfigMaps;
  /** Whether the Ingress may use an object of another namespace. */
  readonly mayReference: (target: NamespacedName & { readonly kind: string }) => boolean;
  /** Absent if no ingress-nginx ConfigMap is configured. */
  readonly nginx?: NginxDefaults | undefined;
  /** Absent if the configuration file is not known. */
  readonly names?: KnownNames | undefined;
}

export type KnownNames = Pick<ConfiguredNames, 'caches' | 'negativeCaches'>;
