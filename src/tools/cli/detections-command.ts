import {
  type Detection,
  leadingRows,
  NO_DETECTIONS,
  resultLines,
  settingsText,
} from '../../operations/management/api/detections.js';
import { ageText } from '../../operations/management/api/format.js';
import type { LeadingCount } from '../../shared/util/collections/leading-counts.js';
import { usageError } from '../../shared/util/errors.js';
import { type ManagementAccess, queryManagement } from './query-management.js';
import { printable, table } from './terminal-text.js';

export interface DetectionsOptions {
  readonly output: 'text' | 'json';
  readonly namespace?: string;
}

/** `trickster-gateway detections`: whom the controls in detect mode would have refused. */
export async function detectionsCommand(
  given: string | undefined,
  options: DetectionsOptions & ManagementAccess,
): Promise<string> {
  const { namespace } = options;
  const policy = namespace !== undefined && given?.includes('/') === false ? `${namespace}/${given}` : given;
  const all = await queryManagement<readonly Detection[]>(options, '/trickster/detections');
  const selected = all.filter((one) => policy === undefined || one.policy === policy);
  if (policy !== undefined && selected.length === 0) {
    const names = [...new Set(all.map((one) => one.policy))].join(', ');
    throw usageError(
      names === '' ? NO_DETECTIONS : `${policy} has no control in detect mode. Choose from ${names}.`,
    );
  }
  if (options.output === 'json') return `${JSON.stringify(selected, undefined, 2)}\n`;
  if (selected.length === 0) return `${NO_DETECTIONS} For a firewall, use tune-waf.\n`;
  return selected.map((one) => describeDetection(one, Date.now())).join('\n');
}

function describeDetection(detection: Detection, nowMs: number): string {
  const { policy, control, sinceMs, detected, clients, keys, routes } = detection;
  const period = sinceMs === undefined ? '' : `, in the last ${ageText((nowMs - sinceMs) / 1000)}`;
  const list = (title: string, counts: readonly LeadingCount[]): string =>
    table(
      ['requests', title],
      leadingRows(counts, detected).map(({ name, requests }) => [requests, name]),
    );
  return [
    [`${policy} ${control}${period}`, settingsText(detection), ...resultLines(detection)]
      .flatMap((line) => (line === '' ? [] : `${printable(line)}\n`))
      .join(''),
    list('client', clients),
    keys.length > 0 ? list('key', keys) : '',
    list('route', routes),
  ]
    .filter((section) => section !== '')
    .join('\n');
}
