import type { ServiceTemplate } from './service-template.js';

/** A Gateway's own Service. It selects the same pods as the published Service. */
export interface OwnService extends ServiceTemplate {
  readonly namespace: string;
  readonly name: string;
  readonly selector: Readonly<Record<string, string>>;
  readonly ports: readonly OwnPort[];
}

export interface OwnPort {
  readonly protocol: 'TCP' | 'UDP';
  readonly port: number;
  /** The pod port that is dedicated to this listener. */
  readonly targetPort: number;
}
