import { setTimeout } from 'node:timers/promises';

import type { PurgeRequest } from '../../../shared/ir/purge-request.js';
import { listAt, numberAt, textAt } from '../../../control-plane/kube/client/json.js';
import { OperatorError } from '../../../shared/util/errors.js';
import { describePurges } from '../purge-command.js';
import type { Kubectl } from './kubectl.js';

const POLL_MS = 300;
const TIMEOUT_MS = 60_000;

/** Creates a CachePurge and waits for every replica to carry it out. RBAC decides who may, so no token is needed. */
export async function purgeByResource(
  kubectl: Pick<Kubectl, 'json'>,
  request: PurgeRequest,
  timeoutMs = TIMEOUT_MS,
): Promise<string> {
  const { urls, prefixes, hosts, tags, everything, soft, namespace: wanted } = request;
  const lists = Object.entries({ urls, prefixes, hosts, tags }).filter(([, values]) => values.length > 0);
  const resource = {
    apiVersion: 'trickstercache.org/v1alpha1',
    kind: 'CachePurge',
    metadata: { generateName: 'kubectl-', namespace: wanted },
    spec: { ...Object.fromEntries(lists), everything, soft },
  };
  let purge = await kubectl.json(['create'], JSON.stringify(resource));
  const [namespace = '', name = ''] = ['namespace', 'name'].map((key) => textAt(purge, 'metadata', key));
  const title = `CachePurge ${namespace}/${name}`;
  const deadline = Date.now() + timeoutMs;
  while (textAt(purge, 'status', 'completionTime') === undefined) {
    if (Date.now() >= deadline) {
      const state = textAt(listAt(purge, 'status', 'conditions')[0], 'message') ?? 'No replica has reported.';
      throw new OperatorError(
        'ERR_ENVIRONMENT',
        `${title} is not complete. ${state} Check that the gateway watches this namespace.`,
      );
    }
    await setTimeout(POLL_MS);
    purge = await kubectl.json(['get', 'cachepurges.trickstercache.org', name, `--namespace=${namespace}`]);
  }
  const outcomes = listAt(purge, 'status', 'replicas').map((line) => ({
    replica: textAt(line, 'name') ?? '',
    objects: numberAt(line, 'objects'),
    problem: textAt(line, 'result') === 'Purged' ? undefined : textAt(line, 'message'),
  }));
  return `${title}, for the routes of namespace ${namespace}:\n${describePurges(outcomes, request)}`;
}
