import { withMessage, type WithMessage } from '../../shared/causes/problem-message.js';
import type { ObjectRef } from '../../control-plane/apis/object-ref.js';
import type { Options } from '../../options/options.js';
import { failsRequests, type PlannedEvent } from '../../control-plane/planning/events.js';

/** What an Event would report about an Ingress, or about a ConfigMap of ingress-nginx. */
export interface IngressFault extends WithMessage {
  readonly object: ObjectRef;
  /** Whether some requests fail until it is fixed. */
  readonly failsRequests: boolean;
}

export function ingressFaults(events: readonly PlannedEvent[]): readonly IngressFault[] {
  return (
    events
      .filter(
        ({ type, object }) =>
          type === 'Warning' && (object.kind === 'Ingress' || object.kind === 'ConfigMap'),
      )
      // Endpoints are the state of a cluster, not a property of a manifest.
      .filter(({ reason }) => reason !== 'NoEndpoints')
      .map((event) => ({ object: event.object, ...withMessage(event), failsRequests: failsRequests(event) }))
  );
}

/** The same options, with the classes of further controllers served. */
export function servingControllers(options: Options, controllers: readonly string[]): Options {
  const { kubernetes } = options;
  const ingress = { ...kubernetes.ingress, controllers: [...kubernetes.ingress.controllers, ...controllers] };
  return { ...options, kubernetes: { ...kubernetes, ingress } };
}
