import type { VirtualHost } from '../../../shared/ir/http.js';
import type { PathTable } from './path-table.js';

/** A compiled virtual host, ready for lookups. */
export interface VirtualHostTable<R> {
  readonly virtualHost: VirtualHost;
  readonly paths: PathTable<R>;
  /** The listener's filters, compiled as a rule without backends. */
  readonly filters?: R;
}
