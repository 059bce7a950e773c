import { section, value } from '../../shared/formats/options/fields.js';
import { integerWithin, readText } from '../../shared/formats/options/readers.js';

/** The port that Prometheus scrapes. */
export interface MetricsOptions {
  /** An empty string listens on all addresses. */
  readonly address: string;
  /** 0 selects a free port. */
  readonly port: number;
}

export const metricsSection = section(
  {
    listen_address: value(readText, {
      default: '',
      otherwise: 'all addresses',
      meaning: 'The listen address of the metrics port.',
    }),
    listen_port: value(integerWithin(0, 65_535), { default: 8481, meaning: '`/metrics`' }),
  },
  (given): MetricsOptions => ({ address: given.listen_address, port: given.listen_port }),
);
