import type { Condition } from '../../apis/meta.js';
import { condition, reporting } from './condition.js';
import { detailed } from '../../../shared/causes/problem-message.js';

/** Only on HTTPS listeners for which HTTP/3 is turned on. Whatever it says, TCP is served. */
export const HTTP3_CONDITION = 'trickstercache.org/HTTP3';

const notOffered = (
  reason: 'UnsupportedValue' | 'ProtocolConflict' | 'PortUnavailable' | 'Unavailable',
  problem: string,
): Condition =>
  reporting(
    HTTP3_CONDITION,
    'False',
    reason,
    detailed(`HTTP/3 is not offered: ${problem}`, { effect: 'degraded' }),
  );

/** One constructor per outcome. */
export const http3Conditions = {
  offered: (port: number): Condition =>
    condition(HTTP3_CONDITION, 'True', 'Offered', `HTTP/3 is offered on UDP port ${port}`),
  invalidAnnotation: (key: string, value: string): Condition =>
    notOffered('UnsupportedValue', `annotation ${key} must be "true" or "false", not "${value}"`),
  withoutTls13: (): Condition =>
    notOffered('UnsupportedValue', 'QUIC needs TLS 1.3, which tls.options rule out'),
  proxyProtocol: (port: number): Condition =>
    notOffered('UnsupportedValue', `port ${port} expects the PROXY protocol, which QUIC cannot carry`),
  portInUse: (port: number): Condition =>
    notOffered('ProtocolConflict', `a UDP listener at this address uses port ${port}`),
  unavailable: (problem: string): Condition => notOffered('Unavailable', problem),
  portNotPublished: (port: number, service: string): Condition =>
    notOffered('PortUnavailable', `Service ${service} does not expose port ${port}/UDP`),
};
