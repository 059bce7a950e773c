import { of } from 'rxjs';

import type { StatusWriterOptions } from '../../../src/control-plane/status/status-write.js';
import { StatusWriter } from '../../../src/control-plane/status/status-writer.js';
import { recordingLogger } from '../kube/objects.js';
import { CONTROLLER } from './plans.js';

const ROUTES = { group: 'gateway.networking.k8s.io', version: 'v1', plural: 'httproutes', namespaced: true };

/** A writer of the statuses of HTTPRoutes that leads for good. */
export function startLeadingWriter(
  parts: Pick<StatusWriterOptions, 'client' | 'statuses' | 'clock'>,
): StatusWriter {
  const nothing = (): void => undefined;
  const term = { number: 1, signal: new AbortController().signal, isCurrent: () => true };
  const writer = new StatusWriter({
    ...parts,
    findKind: () => ROUTES,
    leadership$: of({ leading: true, term } as const),
    controllerName: CONTROLLER,
    logger: recordingLogger([]),
    metrics: { written: nothing, failed: nothing, conflicted: nothing },
    random: () => 0,
  });
  writer.start();
  return writer;
}
