/**
 * Converts Envoy Gateway's ClientTrafficPolicy for one listener. TLS and HTTP/3 become fields of the Gateway, and header
 * changes become filters. Socket settings belong in the configuration file, so they are compared with it.
 */

import type { ListenerSettings } from '../../../shared/ir/listener.js';
import { parseDuration } from '../../../shared/util/text/duration.js';
import { type ClientDetection, describeAdvice, detectionAdvice } from '../client-address.js';
import { compact, type Fields } from '../conversion.js';
import { modifierFilter } from '../rule-filters.js';
import type { SpecReader } from '../spec-reader.js';
import { headerModifierOf } from './route-filter.js';

export interface ListenerConversion {
  readonly tlsOptions: Fields;
  /** The CAs of which clients must present a certificate. */
  readonly clientAuthorities?: readonly Fields[] | undefined;
  readonly hasHttp3: boolean;
  /** Undefined if the listener's routes decide. */
  readonly enablesGrpcWeb?: boolean | undefined;
  readonly detection: ClientDetection;
}

const VERSIONS = ['1.2', '1.3'];
const TIMEOUTS = [
  ['requestHeadersReceivedTimeout', 'read_header_timeout', 'readHeaderTimeoutMs'],
  ['idleTimeout', 'keep_alive_timeout', 'keepAliveTimeoutMs'],
  ['streamIdleTimeout', 'stream_idle_timeout', 'streamIdleTimeoutMs'],
] as const;

export function convertClientTrafficPolicy(
  spec: SpecReader,
  { port, protocol }: { readonly port: number; readonly protocol: string },
): ListenerConversion {
  spec.restricts(false);
  const settings = spec.conversion.workspace.settings.listenerSettings(port);
  const found = detectionOf(spec);
  // Other protocols have no headers in which a proxy could name the client.
  const detection = protocol.startsWith('HTTP') ? found : { proxyProtocol: found.proxyProtocol };
  const advice = detectionAdvice(detection, settings);
  if (advice !== undefined)
    spec.differs('', `finds the client IP differently: ${describeAdvice(port, advice)}`);
  compareLimits(spec, port, settings);
  convertHeaders(spec.child('headers'));
  const hasHttp3 = spec.child('http3') !== undefined;
  const tls = protocol === 'HTTPS' || protocol === 'TLS' ? spec.child('tls') : undefined;
  spec.skip('tls');
  const validation = tls?.child('clientValidation');
  return {
    tlsOptions: tls ? tlsOptionsOf(tls) : {},
    clientAuthorities: validation && authoritiesOf(validation, protocol),
    hasHttp3,
    enablesGrpcWeb: spec.child('grpc')?.flag('enableWeb'),
    detection,
  };
}

function detectionOf(spec: SpecReader): ClientDetection {
  const detection = spec.child('clientIPDetection');
  detection?.skip('directSourceIP');
  const forwarded = detection?.child('xForwardedFor');
  const header = detection?.child('customHeader');
  const isProxied = spec.child('proxyProtocol') !== undefined;
  return {
    hops: forwarded?.number('numTrustedHops'),
    proxies: forwarded?.texts('trustedCIDRs'),
    // With failClosed, it rejects the requests that bypass the proxy.
    header: header?.restricts(true).text('name'),
    proxyProtocol: spec.flag('enableProxyProtocol') || isProxied,
  };
}

function compareLimits(spec: SpecReader, port: number, settings: ListenerSettings): void {
  const advise = (reader: SpecReader, key: string, option: string, value: string | number): void => {
    reader.differs(key, `is no policy field: ${describeAdvice(port, `{ ${option}: ${String(value)} }`)}`);
  };
  const timeouts = spec.section('timeout').section('http');
  for (const [key, option, field] of TIMEOUTS) {
    const value = timeouts.text(key);
    if (value !== undefined && parseDuration(value) !== settings[field]) advise(timeouts, key, option, value);
  }
  const limit = spec.section('connection').section('connectionLimit');
  const connections = limit.number('value') ?? settings.connectionsLimit;
  if (connections !== settings.connectionsLimit) advise(limit, 'value', 'connections_limit', connections);
  const http2 = spec.section('http2');
  const streams = http2.number('maxConcurrentStreams') ?? settings.maxConcurrentStreams;
  if (streams !== settings.maxConcurrentStreams)
    advise(http2, 'maxConcurrentStreams', 'max_concurrent_streams', streams);
}

function convertHeaders(headers: SpecReader | undefined): void {
  // These typically remove headers that a backend trusts, so that a client cannot send them.
  const early = headers?.child('earlyRequestHeaders')?.restricts(true);
  early?.addFilter(modifierFilter('request', headerModifierOf(early)));
  early?.differs('', 'is applied after route matching and the access controls of policies');
  const late = headers?.child('lateResponseHeaders');
  late?.addFilter(modifierFilter('response', headerModifierOf(late)));
}

function tlsOptionsOf(tls: SpecReader): Fields {
  const versionOf = (key: string): string | undefined => {
    const version = tls.scalar(key) ?? 'Auto';
    if (VERSIONS.includes(version)) return version;
    if (version !== 'Auto') tls.differs(key, `is ${version}, but only TLS 1.2 and 1.3 are served`);
    return undefined;
  };
  const protocols = tls.texts('alpnProtocols');
  if (protocols.length > 0 && protocols.toSorted().join() !== 'h2,http/1.1') tls.drop('alpnProtocols');
  // BoringSSL writes ciphers of equal preference as [A|B], which OpenSSL does not know.
  const listed = tls.texts('ciphers').flatMap((group) => group.replace(/[[\]]/g, '').split('|'));
  // Envoy's list has no effect on TLS 1.3.
  const ciphers = listed.filter((cipher) => !cipher.startsWith('TLS_') || cipher.includes('_WITH_'));
  return compact({
    'trickstercache.org/min-version': versionOf('minVersion'),
    'trickstercache.org/max-version': versionOf('maxVersion'),
    'trickstercache.org/ciphers': ciphers.length > 0 ? ciphers.join(':') : undefined,
  });
}

function authoritiesOf(validation: SpecReader, protocol: string): readonly Fields[] | undefined {
  const isOptional = validation.flag('optional');
  const mode = validation.text('mode') ?? (isOptional ? 'VerifyIfGiven' : 'RequireAndVerify');
  if (mode === 'Request' || mode === 'VerifyIfGiven') {
    validation.reject('', 'is optional and not converted: clients are not asked for a certificate');
    return undefined;
  }
  validation.restricts(true).drop('allowExpiredCertificate');
  const { source, conversion } = validation;
  const refs = validation.children('caCertificateRefs').map((ref) => ({
    group: ref.text('group') ?? '',
    kind: ref.text('kind') ?? 'Secret',
    name: ref.text('name'),
    namespace: ref.text('namespace') ?? source.metadata.namespace,
  }));
  if (mode !== 'RequireAndVerify' || protocol !== 'HTTPS' || refs.length === 0) {
    validation.reject(
      '',
      'is converted only for HTTPS, with caCertificateRefs and the mode RequireAndVerify',
    );
    return undefined;
  }
  for (const { kind, namespace, name = '' } of refs)
    if (namespace !== conversion.target.namespace)
      validation.differs('', `needs a ReferenceGrant from the Gateway to ${kind} ${namespace}/${name}`);
  return refs;
}
