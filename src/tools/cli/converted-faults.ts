/** Translates what `migrate` prints, and finds what the gateway would refuse. */

import { translateSnapshot } from '../../app/translation/translate-files.js';
import { type ClusterSnapshot, EMPTY_CLUSTER } from '../../control-plane/apis/cluster-snapshot.js';
import { readFiles, STANDARD_INPUT } from '../../control-plane/files/read-files.js';
import { NEWEST } from '../../control-plane/files/tracked-object.js';
import type { Options } from '../../options/schema.js';
import { overlay, withDefaultAge } from '../diff/apply-objects.js';
import { addMissingParents } from './missing-resources.js';
import { isNotAllowed, statusProblems } from './status-problems.js';
import { plannedProblems } from '../../control-plane/planning/planned-problems.js';
import { isOfKong } from '../../control-plane/apis/foreign-policy.js';

export interface ConvertedFault {
  /** `Kind namespace/name` of a printed object. */
  readonly object: string;
  readonly message: string;
}

/** An object that is not in the input may be in the cluster, so a reference to one is no fault. */
export function findConvertedFaults(
  objects: readonly object[],
  input: ClusterSnapshot,
  options: Options,
): readonly ConvertedFault[] {
  if (objects.length === 0) return [];
  const state = readFiles(
    [STANDARD_INPUT],
    Buffer.from(objects.map((one) => JSON.stringify(one)).join('\n---\n')),
  );
  const { Service, Secret, ConfigMap, Namespace, ReferenceGrant, BackendTLSPolicy } = input;
  const kinds = { Service, Secret, ConfigMap, Namespace, ReferenceGrant, BackendTLSPolicy };
  const referenced = {
    ...EMPTY_CLUSTER,
    ...kinds,
    foreignPolicies: (input.foreignPolicies ?? []).filter(isOfKong),
  };
  const cluster = addMissingParents(overlay(referenced, state.cluster), options.kubernetes.controllerName);
  const { statuses, events } = translateSnapshot(options, withDefaultAge(cluster, NEWEST), {
    assumesOwnServices: true,
  });
  const faults = plannedProblems(statuses, events)
    // The filter that closes a rule on purpose has its own line in the report.
    .filter(({ id, field }) => id !== 'UnsupportedExtension' && !field.endsWith('.extensionRef'))
    .filter(({ reference }) => reference?.state !== 'absent')
    // A route that keeps some of its hostnames is accepted.
    .filter(({ event }) => !event || event.reason === 'HostnameConflict')
    .flatMap((problem) =>
      statusProblems([problem], {
        ...state,
        cluster: { ...state.cluster, Namespace: cluster.Namespace },
      }).filter(
        // The input of a migration has its ReferenceGrants.
        ({ id, severity }) =>
          severity === 'error' || id === 'RefNotPermitted' || isNotAllowed(id) || problem.event,
      ),
    );
  return [...state.problems.filter(({ severity }) => severity === 'error'), ...faults].flatMap(
    ({ object, message }) =>
      object ? [{ object: `${object.kind} ${object.namespace ?? ''}/${object.name ?? ''}`, message }] : [],
  );
}
