/** `trickster-gateway grants`: prints the commands that grant each namespace what it serves now. It changes nothing. */
import { createSnapshotTranslator } from '../../app/translation/translate-files.js';
import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import { isInvented } from '../../control-plane/files/derive.js';
import { NEWEST } from '../../control-plane/files/tracked-object.js';
import { HOSTS_ANNOTATION, isPortSubject } from '../../control-plane/graph/host-grants/grant-annotation.js';
import type { Translation } from '../../control-plane/translation/translation.js';
import { loadOptions } from '../../options/parse-options.js';
import type { Options } from '../../options/schema.js';
import { compareText } from '../../shared/util/collections/collections.js';
import { withDefaultAge } from '../diff/apply-objects.js';
import { entryText, type Proposal, proposeGrants } from '../grants/propose-grants.js';
import type { Difference } from '../grants/served-requests.js';
import { readObjects } from './diff-command.js';
import { EXIT } from './exit-codes.js';
import { addMissingCertificates, assumeServed } from './missing-resources.js';
import { Kubectl, type KubectlFlags } from './plugin/kubectl.js';
import type { PodFlags } from './plugin/pod-forwards.js';
import { readTranslatable, translateLive } from './plugin/validate-live.js';
import type { Translated } from './translate-command.js';
import { namespacesWithUnknownGrants, unknownGrantsText } from './unknown-grants.js';
import type { ValidateOptions } from './validate-command.js';

type GrantsOptions = Pick<ValidateOptions, 'config' | 'standardInput'>;

const BY_AGE =
  'note: files have no record of hostnames, so the oldest object gets a contested one; --cluster uses the record';

export function grantsOfFiles(paths: readonly string[], flags: GrantsOptions): Translated {
  const input = assumeServed(readObjects(paths, flags.standardInput), loadOptions(flags.config).options);
  const cluster = withDefaultAge(addMissingCertificates(input.cluster), NEWEST);
  const translate = createSnapshotTranslator({ assumesOwnServices: true });
  const proposal = propose(cluster, input.options, translate);
  const refused = namespacesWithUnknownGrants(translate(input.options, cluster), cluster);
  const unknown = [...new Set([...proposal.annotations.keys(), ...refused])]
    .filter((name) => isInvented(cluster.Namespace.get(name)))
    .map((name) => `note: ${unknownGrantsText(name)}`);
  const complete = unknown.length === 0 ? completeNote(proposal) : [];
  return report(proposal, cluster, [], [...complete, ...unknown, BY_AGE]);
}

export async function grantsOfCluster(
  flags: GrantsOptions & KubectlFlags & PodFlags,
  kubectl: Pick<Kubectl, 'json'> = new Kubectl(flags),
): Promise<Translated> {
  const { live, options, warnings } = await readTranslatable(kubectl, flags);
  const proposal = propose(live.cluster, options, (settings, cluster) =>
    translateLive(cluster, settings, flags.gatewayNamespace, []),
  );
  // The commands must reach the cluster that was read.
  const target = Object.entries({ kubeconfig: flags.kubeconfig, context: flags.context }).flatMap(
    ([name, value]) => (value === undefined ? [] : `--${name}=${quoted(value)}`),
  );
  return report(proposal, live.cluster, target, [
    ...completeNote(proposal),
    ...warnings.map((text) => `warning: ${text}`),
  ]);
}

function propose(
  cluster: ClusterSnapshot,
  options: Options,
  translate: (options: Options, cluster: ClusterSnapshot) => Translation,
): Proposal {
  const blocking: Options = {
    ...options,
    classDefaults: { ...options.classDefaults, hostnameGrants: 'block' },
  };
  return proposeGrants(cluster, (objects, isBlocking) => translate(isBlocking ? blocking : options, objects));
}

function report(
  proposal: Proposal,
  { Namespace }: ClusterSnapshot,
  target: readonly string[],
  remarks: readonly string[],
): Translated {
  const commands = [...proposal.annotations]
    .sort(([a], [b]) => compareText(a, b))
    .map(([name, value]) => {
      // Without --overwrite, kubectl refuses to replace grants that the input does not have.
      const isKnown = Namespace.get(name)?.metadata.annotations?.[HOSTS_ANNOTATION] !== undefined;
      const words = ['annotate', ...(isKnown ? ['--overwrite'] : []), 'namespace', name];
      return `${['kubectl', ...target, ...words, `${HOSTS_ANNOTATION}=${quoted(value)}`].join(' ')}\n`;
    });
  return {
    text: commands.join(''),
    problems: [...differenceLines(proposal.differences), ...grantNotes(proposal), ...remarks],
    exitCode: proposal.differences.length > 0 ? EXIT.input : EXIT.fine,
  };
}

function completeNote({ annotations }: Proposal): readonly string[] {
  return annotations.size === 0 ? ['note: no grant is missing for what is served now'] : [];
}

/** Teams choose their paths, which may contain the shell's special characters. */
function quoted(text: string): string {
  return `'${text.replaceAll("'", String.raw`'\''`)}'`;
}

function differenceLines(differences: readonly Difference[]): readonly string[] {
  const changeOf = ({ before = 'no route', after = 'no route' }: Difference): string =>
    `goes to ${before} now, and would go to ${after}`;
  return [...Map.groupBy(differences, ({ site }) => site.subject)].flatMap(([subject, all]) =>
    [...Map.groupBy(all, changeOf)].map(([change, same]) => {
      const paths = [...new Set(same.map(({ label }) => label))].join(', ');
      return `error: grants cannot express ${`${subject} ${paths}`.trim()}: it ${change}`;
    }),
  );
}

/** The grants that give more than the routes have now. */
function grantNotes({ added }: Proposal): readonly string[] {
  return [...Map.groupBy(added, entryText)].flatMap(([entry, grants]) => {
    const names = grants.map(({ namespace }) => namespace).join(', ');
    const [first] = grants;
    return [
      ...(grants.length > 1 && !isPortSubject(entry)
        ? [`warning: ${entry} is granted to namespaces ${names} alike, so each can serve any path of it`]
        : []),
      ...(first?.subject === ''
        ? [`warning: * grants ${names} every host without another grant, because a route has no hostnames`]
        : []),
      ...(first && first.path !== ''
        ? [`note: the other spellings of ${entry}, such as in upper case, will belong to ${names} too`]
        : []),
    ];
  });
}
