import type { Gateway } from '../../apis/gateway/gateway.js';
import type { Listener } from '../../apis/gateway/listener.js';
import type { ListenerSet } from '../../apis/gateway/listener-set.js';
import { GATEWAY_GROUP } from '../../apis/groups.js';
import type { Condition } from '../../apis/meta.js';
import { isUnsupported, writtenValue } from '../../apis/unsupported-value.js';
import { listenerConditions } from '../conditions/listener.js';
import { ALPN, readTlsParameters } from '../references/tls-options.js';
import { describeUnsupported, narrowingFields } from '../nodes/unsupported-fields.js';
import type { RouteKind } from '../nodes/route-kind.js';

export interface ListenerCheck {
  readonly listener: Listener;
  readonly kinds: { readonly supported: readonly RouteKind[]; readonly problem?: Condition };
  /** The listener sets a field that this version does not know. */
  readonly unsupported: Condition | undefined;
  /** The TLS settings do not fit the protocol, or have invalid options. */
  readonly invalidTls: Condition | undefined;
}

/** Checks each listener of a Gateway or ListenerSet on its own. */
export function checkListeners(object: Gateway | ListenerSet): readonly ListenerCheck[] {
  return object.spec.listeners.map((listener, index) => {
    const fields = narrowingFields(object, `spec.listeners[${index}]`);
    return {
      listener,
      kinds: supportedKinds(listener),
      unsupported:
        fields.length > 0 ? listenerConditions.unsupportedValue(describeUnsupported(fields)) : undefined,
      invalidTls: refuseTls(listener),
    };
  });
}

const KINDS_BY_PROTOCOL: Readonly<Record<string, readonly RouteKind[]>> = {
  HTTP: ['GRPCRoute', 'HTTPRoute'],
  HTTPS: ['GRPCRoute', 'HTTPRoute'],
  TLS: ['TLSRoute'],
  TCP: ['TCPRoute'],
  UDP: ['UDPRoute'],
};

/** ListenerStatus.supportedKinds: the kinds the protocol carries, as far as `allowedRoutes.kinds` names them. */
function supportedKinds(listener: Listener): { supported: readonly RouteKind[]; problem?: Condition } {
  const possible = KINDS_BY_PROTOCOL[listener.protocol] ?? [];
  const wanted = listener.allowedRoutes.kinds ?? [];
  if (wanted.length === 0) return { supported: possible };

  const supported = possible.filter((kind) =>
    wanted.some((one) => one.group === GATEWAY_GROUP && one.kind === kind),
  );
  const impossible = wanted.filter(
    (one) => one.group !== GATEWAY_GROUP || !possible.some((kind) => kind === one.kind),
  );
  if (impossible.length === 0) return { supported };
  const names = impossible.map(({ group, kind }) => (group === GATEWAY_GROUP ? kind : `${kind}.${group}`));
  return {
    supported,
    problem: listenerConditions.invalidRouteKinds(
      `allowedRoutes.kinds: protocol ${listener.protocol} does not support ${names.join(', ')}`,
    ),
  };
}

function refuseTls({ protocol, tls }: Listener): Condition | undefined {
  const usesTls = protocol === 'HTTPS' || protocol === 'TLS';
  if (!usesTls) {
    return tls && listenerConditions.unsupportedValue(`tls must not be set with protocol ${protocol}`);
  }
  if (!tls) return listenerConditions.unsupportedValue(`tls is required with protocol ${protocol}`);
  if (isUnsupported(tls.mode)) {
    return listenerConditions.unsupportedValue(`tls.mode "${writtenValue(tls.mode)}" is not supported`);
  }
  if (protocol === 'HTTPS' && tls.mode !== 'Terminate') {
    return listenerConditions.unsupportedValue(
      `tls.mode ${tls.mode} is not allowed with protocol HTTPS; use protocol TLS`,
    );
  }
  return refuseOptions(tls, protocol);
}

function refuseOptions(
  { mode, options }: NonNullable<Listener['tls']>,
  protocol: string,
): Condition | undefined {
  const { parameters, problem } = readTlsParameters(options, 'server');
  if (parameters?.alpn && protocol === 'HTTPS')
    return listenerConditions.unsupportedValue(
      `tls.options: "${ALPN}" is not allowed with protocol HTTPS; use protocol TLS`,
    );
  const fault =
    parameters && mode === 'Passthrough'
      ? 'not allowed with mode Passthrough, where the backend terminates TLS'
      : problem;
  return fault === undefined ? undefined : listenerConditions.unsupportedValue(`tls.options: ${fault}`);
}
