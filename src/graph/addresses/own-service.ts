import type { ServiceTemplate } from './service-template.js';

/** The Service that a Gateway is to have for itself; it selects the pods that the published Service selects. */
export interface OwnService extends ServiceTemplate {
  readonly namespace: string;
  readonly name: string;
  readonly selector: Readonly<Record<string, string>>;
  readonly ports: readonly OwnPort[];
  /** Whether the Service currently exposes all of these ports. Deleted parts are recreated. */
  readonly isComplete: boolean;
}

export interface OwnPort {
  readonly protocol: 'TCP' | 'UDP';
  readonly port: number;
  /** The port of the pod that is this listener's alone. */
  readonly targetPort: number;
}
