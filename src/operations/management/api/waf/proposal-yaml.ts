/** Prints a proposal as YAML. Each added line has a comment with its clients and with what it gives up. */
import { DEFAULT_METHODS } from '../../../../shared/ir/waf-finding.js';
import { countText } from '../format.js';
import type { Change, Proposal } from './propose-policy.js';

const MAX_REFUSED = 20;
const LISTS: ReadonlySet<string> = new Set(['allowedMethods', 'additionalContentTypes', 'exclusions']);

/** The messages of rules may quote a request. */
const comment = (text: string): string => `# ${text.replace(/[^ -~]/g, '?')}`;
const indented = (lines: readonly string[]): readonly string[] => lines.map((line) => `  ${line}`);
const reasonOf = ({ clients, givesUp }: Change): string =>
  comment(`${countText(clients, 'client')}. Gives up ${givesUp}.`);

function flow(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(flow).join(', ')}]`;
  if (typeof value === 'object' && value !== null) {
    const entries = Object.entries(value).filter(([, one]) => one !== undefined);
    return `{ ${entries.map(([key, one]) => `${key}: ${flow(one)}`).join(', ')} }`;
  }
  const isPlain =
    typeof value === 'string' && /^(?!(?:[yn]|yes|no|on|off|true|false|null)$)[a-z/][\w./*+-]*$/i.test(value);
  return isPlain ? value : JSON.stringify(value);
}

/** `maxBodySize` is `max_body_size_bytes` in the configuration file. */
const keyInFile = (setting: string): string =>
  setting.replace(/Size$/, 'SizeBytes').replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);

function settingLines({ firewall: { settings, origin }, changes }: Proposal): readonly string[] {
  const names = new Set(['mode', ...Object.keys(settings), ...changes.map(({ setting }) => setting)]);
  return [...names].flatMap((name) => {
    const key = origin === 'configuration' ? keyInFile(name) : name;
    const added = changes.filter(({ setting }) => setting === name);
    const present = name === 'mode' ? 'block' : settings[name];
    if (!LISTS.has(name) || (added.length === 0 && name !== 'exclusions')) {
      const value = added[0]?.value ?? present;
      return value === undefined ? [] : [...added.map(reasonOf), `${key}: ${flow(value)}`];
    }
    const kept: readonly unknown[] = Array.isArray(present)
      ? present
      : name === 'allowedMethods'
        ? DEFAULT_METHODS
        : [];
    const items = [
      ...kept.map((one) => `- ${flow(one)}`),
      ...added.flatMap((one) => [reasonOf(one), `- ${flow(one.value)}`]),
    ];
    return items.length === 0 ? [] : [`${key}:`, ...indented(items)];
  });
}

function bodyLines(proposal: Proposal): readonly string[] {
  const { policy, origin, targetRefs } = proposal.firewall;
  const [namespace = '', name = ''] = policy.split(/\/(.*)/s);
  const settings = indented(settingLines(proposal));
  if (origin === 'configuration')
    return [
      comment('Merge these keys into the configuration file.'),
      'wafs:',
      ...indented([`${flow(name)}:`, ...settings]),
    ];
  const patch = `kubectl -n ${namespace} patch trickstertrafficpolicy ${name} --type merge --patch-file FILE`;
  const head = targetRefs
    ? [
        'apiVersion: trickstercache.org/v1alpha1',
        'kind: TricksterTrafficPolicy',
        `metadata: ${flow({ name, namespace })}`,
      ]
    : [
        origin === 'annotations'
          ? comment(
              'Add these settings, with targetRefs, to a TricksterTrafficPolicy that replaces the annotations.',
            )
          : comment(`The policy has further fields, so this is a patch: ${patch}`),
      ];
  return [
    ...head,
    'spec:',
    ...indented([...(targetRefs ? [`targetRefs: ${flow(targetRefs)}`] : []), 'waf:', ...settings]),
  ];
}

export function proposalYaml(proposal: Proposal): string {
  const { firewall, refused, scanners } = proposal;
  const listed = refused
    .slice(0, MAX_REFUSED)
    .map(({ what, clients }) => `* ${what}: ${countText(clients, 'client')}`);
  const more = refused.length - listed.length;
  return [
    comment(
      `${firewall.policy}: ${countText(firewall.requests, 'request')} inspected. Check each line before you apply it.`,
    ),
    ...bodyLines(proposal),
    ...(listed.length > 0 ? ['These requests succeeded, and will be refused:', ...listed].map(comment) : []),
    ...(more > 0 ? [comment(`* and ${more} more`)] : []),
    ...(scanners > 0 ? [comment(`Ignored as scanners: ${countText(scanners, 'client')}.`)] : []),
    '',
  ].join('\n');
}
