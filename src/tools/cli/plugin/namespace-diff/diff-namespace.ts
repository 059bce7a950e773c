import {
  type ClusterSnapshot,
  clusterOf,
  type ObjectMaps,
  withForeignPolicies,
} from '../../../../control-plane/apis/cluster-snapshot.js';
import { FOREIGN_POLICY_RESOURCES } from '../../../../control-plane/apis/foreign-policy.js';
import { KINDS } from '../../../../control-plane/apis/kinds.js';
import type { ObjectMeta } from '../../../../control-plane/apis/meta.js';
import { isInvented } from '../../../../control-plane/files/derive.js';
import { readDocument } from '../../../../control-plane/files/read-document.js';
import { HOSTS_ANNOTATION } from '../../../../control-plane/graph/host-grants/grant-annotation.js';
import {
  factsParameters,
  type FactsRequest,
  type GatewayFacts,
} from '../../../../operations/namespace-view/gateway-facts.js';
import { OperatorError } from '../../../../shared/util/errors.js';
import { overlay } from '../../../diff/apply-objects.js';
import type { Inconclusive } from '../../../diff/finding.js';
import { diffClusters, type DiffOptions, readApplied, skippedDocuments } from '../../diff-command.js';
import type { Translated } from '../../translate-command.js';
import type { Kubectl } from '../kubectl.js';
import { readLiveCluster } from '../live-cluster.js';
import type { OpenQuery, TricksterQueries } from '../trickster-queries.js';
import { factsRequestOf } from './references.js';
import { standInOptions, standIns } from './stand-ins.js';
import { uncompared } from './uncompared.js';

interface Access {
  readonly kubectl: Pick<Kubectl, 'json'>;
  readonly queries: {
    open(...spec: Parameters<TricksterQueries['open']>): Promise<Pick<OpenQuery, 'responses' | 'close'>>;
  };
}

const QUERY_SECONDS = 60;

/** `kubectl trickster diff -n`: the objects of one namespace, compared with those after `kubectl apply -n` of some files. */
export async function diffNamespace(
  { kubectl, queries }: Access,
  paths: readonly string[],
  flags: DiffOptions & { readonly namespace: string },
): Promise<Translated> {
  const { namespace } = flags;
  const input = readApplied(paths, flags.standardInput, (text, keeps) =>
    readDocument(text, keeps, namespace),
  );
  const files = input.cluster;
  const applied = objectsIn(namespace, files);
  const { cluster: live, forbidden } = await readLiveCluster(kubectl, namespace);
  const sides = [live, overlay(live, applied)] as const;
  const { facts, areAlike } = await queryFacts(queries, factsRequestOf(sides, namespace));
  const outside = standIns(facts, namespace, sides);
  const { options, assumptions } = standInOptions(facts.settings);
  // The role `edit` rarely covers the policies of other implementations, and most namespaces have none.
  const mayHaveObjects = (name: string): boolean =>
    !FOREIGN_POLICY_RESOURCES.includes(name) ||
    facts.foreignGroups.some((group) => name.endsWith(`.${group}`));
  const notes: readonly Inconclusive[] = [
    ...objectsOutside(namespace, files, facts).map((subject) => ({
      subject,
      reason: `only the objects inside namespace ${namespace} were compared`,
    })),
    ...forbidden.filter(mayHaveObjects).map((subject) => ({
      subject,
      reason: `you may not list this kind in namespace ${namespace}, so the comparison lacks its objects`,
    })),
    ...(areAlike ? [] : [DIFFERENT_RESPONSES]),
  ];
  const asRead = (side: ClusterSnapshot): ClusterSnapshot =>
    overlay(outside, facts.readsSecrets ? side : { ...side, Secret: new Map() });
  const report = diffClusters([asRead(sides[0]), asRead(sides[1])], options, {
    ...flags,
    assumptions,
    notes: (translations) => [...notes, ...uncompared({ namespace, facts, applied, sides }, translations)],
  });
  return { ...report, problems: skippedDocuments([input]) };
}

const DIFFERENT_RESPONSES: Inconclusive = {
  subject: 'the gateway',
  reason:
    'its replicas or installations responded differently, and the comparison uses only the first; select one with --pod',
};

async function queryFacts(
  queries: Access['queries'],
  request: FactsRequest,
): Promise<{ readonly facts: GatewayFacts; readonly areAlike: boolean }> {
  const parameters = factsParameters(request);
  const query = await queries.open({ command: 'diff', parameters, ttlSeconds: QUERY_SECONDS });
  query.close();
  const { responses } = query;
  const first = responses.find(({ code }) => code === 200);
  if (!first)
    throw new OperatorError('ERR_ENVIRONMENT', `The gateway responded: ${responses[0]?.body ?? ''}`);
  // The gateway wrote the JSON from the same type.
  const facts = JSON.parse(first.body) as GatewayFacts;
  return { facts, areAlike: responses.every(({ body }) => body === first.body) };
}

function objectsIn(namespace: string, files: ClusterSnapshot): ClusterSnapshot {
  const objects: ObjectMaps = files;
  return withForeignPolicies(
    clusterOf((kind) => new Map([...objects[kind]].filter(([key]) => key.startsWith(`${namespace}/`)))),
    files.foreignPolicies?.filter(({ metadata }) => metadata.namespace === namespace),
  );
}

/** The namespace's own Namespace counts only if it sets a label or grants that the live one lacks. */
function objectsOutside(
  namespace: string,
  files: ClusterSnapshot,
  { labels, grants }: GatewayFacts,
): readonly string[] {
  const isUnchanged = ({ name, labels: given = {}, annotations }: ObjectMeta): boolean =>
    name === namespace &&
    (annotations?.[HOSTS_ANNOTATION] ?? grants) === grants &&
    Object.entries(given).every(([key, value]) => labels[key] === value);
  const declared = {
    ...files,
    Namespace: new Map(
      [...files.Namespace].filter(([, one]) => !isInvented(one) && !isUnchanged(one.metadata)),
    ),
  };
  const keys = [
    ...KINDS.flatMap(({ kind }) => [...declared[kind].keys()].map((key) => ({ kind, key }))),
    ...(files.foreignPolicies ?? []).map(({ kind, metadata }) => ({
      kind,
      key: `${metadata.namespace}/${metadata.name}`,
    })),
  ];
  return keys.filter(({ key }) => !key.startsWith(`${namespace}/`)).map(({ kind, key }) => `${kind} ${key}`);
}
