import { KINDS } from '../../control-plane/apis/kinds.js';
import { OperatorError } from '../../shared/util/errors.js';

/** As kubectl knows them. */
const SHORT_NAMES: Readonly<Record<string, string>> = {
  gc: 'GatewayClass',
  gtw: 'Gateway',
  gw: 'Gateway',
  ing: 'Ingress',
  btlspolicy: 'BackendTLSPolicy',
  tcpol: 'TricksterCachePolicy',
  ttpol: 'TricksterTrafficPolicy',
  tfilter: 'TricksterFilter',
  apool: 'AddressPool',
  cpurge: 'CachePurge',
};

/** The kind that is meant by any name that kubectl takes. */
export function kindNamed(name: string): string {
  const requested = name.toLowerCase();
  const known = KINDS.find(({ kind, plural }) => [kind.toLowerCase(), plural].includes(requested));
  const kind = known?.kind ?? SHORT_NAMES[requested];
  if (kind !== undefined) return kind;
  throw new OperatorError('ERR_USAGE', `there is no kind ${JSON.stringify(name)}, but there are ${names()}`);
}

function names(): string {
  return KINDS.map(({ kind }) => kind).join(', ');
}
