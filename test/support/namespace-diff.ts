import type { TricksterQuery } from '../../src/control-plane/apis/infra/trickster-query.js';
import { KINDS } from '../../src/control-plane/apis/kinds.js';
import { loadOptions } from '../../src/options/parse-options.js';
import { diffClusters, readObjects } from '../../src/tools/cli/diff-command.js';
import { diffNamespace } from '../../src/tools/cli/plugin/namespace-diff/diff-namespace.js';
import { overlay } from '../../src/tools/diff/apply-objects.js';
import type { Diff } from '../../src/tools/diff/finding.js';
import * as k8s from './manifests.js';
import type { TestGateway } from './start-gateway.js';

export interface TeamDiff extends Diff {
  /** With `--fail-on`, by default for `unprotected`. */
  readonly exitCode: number;
  /** What the gateway has told the plugin. */
  readonly response: string;
}

/** Runs `kubectl trickster diff -n` as a user who may list only the objects of `namespace` among `live`. */
export async function diffAsTeam(
  gateway: TestGateway,
  namespace: string,
  {
    live,
    files,
    failOn = ['unprotected'],
    installed = [],
  }: {
    live: readonly object[];
    files: readonly object[];
    failOn?: readonly string[];
    /** The resources of other implementations that the cluster has. The user may not list them. */
    installed?: readonly string[];
  },
): Promise<TeamDiff> {
  const json = ([, resource = '', scope]: readonly string[]): Promise<unknown> => {
    const listed = KINDS.find(({ plural }) => plural === resource.split('.')[0]);
    if (!listed && !installed.includes(resource))
      return Promise.reject(new Error("the server doesn't have a resource type"));
    if (!listed?.namespaced || scope !== `--namespace=${namespace}`)
      return Promise.reject(new Error('Error from server (Forbidden)'));
    const items = (live as readonly k8s.Manifest[])
      .filter(({ kind, metadata }) => kind === listed.kind && metadata.namespace === namespace)
      .map((one) => (one.kind === 'Secret' ? k8s.encoded(one) : one))
      .map((one) => ({ ...one, metadata: { creationTimestamp: '2024-01-01T00:00:00Z', ...one.metadata } }));
    return Promise.resolve({ items });
  };
  let response = '';
  const open = async (spec: TricksterQuery['spec']) => {
    const query = { metadata: { namespace }, spec } as TricksterQuery;
    const next = await gateway.responder.start(query, new AbortController().signal);
    const { code, body } = next!(256 * 1024)!;
    response = body;
    return { responses: [{ name: 'a', peers: [], code, body }], close: () => undefined };
  };
  const standardInput = Buffer.from(k8s.yamlOf(files));
  const flags = { namespace, standardInput, failOn, output: 'json' } as const;
  const { text, exitCode } = await diffNamespace({ kubectl: { json }, queries: { open } }, ['-'], flags);
  return { ...(JSON.parse(text) as Diff), exitCode, response };
}

/** The same comparison with all objects and the configuration file. */
export function diffAsOperator(
  gateway: TestGateway,
  live: readonly object[],
  files: readonly object[],
): Diff {
  const read = (objects: readonly object[]) => readObjects(['-'], Buffer.from(k8s.jsonOf(objects)));
  const { config } = gateway.files;
  const before = read(live);
  const { text } = diffClusters([before, overlay(before, read(files))], loadOptions(config).options, {
    config,
    output: 'json',
  });
  return JSON.parse(text) as Diff;
}
