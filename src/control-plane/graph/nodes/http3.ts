import { HTTP3_ANNOTATION } from '../../apis/gateway/gateway.js';
import type { Condition } from '../../apis/meta.js';
import type { TlsParameters } from '../../../shared/formats/tls/tls-parameters.js';
import { http3Conditions } from '../conditions/http3.js';
import type { GatewayScope } from './gateway-scope.js';

/**
 * Whether an HTTPS listener can offer HTTP/3, as far as it is up to the listener itself. Undefined where HTTP/3 is off.
 * The annotation of the Gateway overrides the parameter of its class.
 */
export function resolveHttp3(
  port: number,
  tls: TlsParameters | undefined,
  { gateway, parameters, settings }: GatewayScope,
): Condition | undefined {
  const value = gateway.metadata.annotations?.[HTTP3_ANNOTATION] ?? String(parameters.http3 ?? false);
  if (value === 'false') return undefined;
  if (value !== 'true') return http3Conditions.invalidAnnotation(HTTP3_ANNOTATION, value);
  if (tls?.maxVersion === 'TLSv1.2') return http3Conditions.withoutTls13();
  if (settings.listenerSettings?.(port).proxyProtocol) return http3Conditions.proxyProtocol(port);
  return http3Conditions.offered(port);
}
