import { type Command, Option } from 'commander';

import { usageError } from '../../shared/util/errors.js';
import { proposalYaml } from '../../operations/management/api/waf/proposal-yaml.js';
import { DEFAULT_MIN_CLIENTS, proposePolicies } from '../../operations/management/api/waf/propose-policy.js';
import type { TuningData } from '../../operations/management/api/waf/tuning-data.js';
import { type ManagementAccess, queryManagement } from './query-management.js';

export interface TuneWafOptions {
  readonly since?: string;
  readonly minClients: string;
  readonly output: 'yaml' | 'json';
}

export function withTuneWafFlags(command: Command): Command {
  return command
    .argument('[policy]', 'only this firewall: NAMESPACE/NAME, or wafs/NAME for the configuration file')
    .option('--since <duration>', 'only findings of this period, such as 24h')
    .option('--min-clients <n>', 'how many clients must need a change', String(DEFAULT_MIN_CLIENTS))
    .addOption(
      new Option('-o, --output <format>', 'output format').choices(['yaml', 'json']).default('yaml'),
    );
}

/** `trickster-gateway tune-waf`: prints a policy that blocks for each firewall in detect mode. */
export async function tuneWafCommand(
  policy: string | undefined,
  options: TuneWafOptions & ManagementAccess,
): Promise<string> {
  if (!/^[1-9]\d{0,5}$/.test(options.minClients))
    throw usageError(`--min-clients: ${options.minClients} is not a number from 1 to 999999`);
  const path = `/trickster/waf-observations?since=${encodeURIComponent(options.since ?? '')}`;
  const all = proposePolicies(await queryManagement<TuningData>(options, path), Number(options.minClients));
  const proposals = all.filter(({ firewall }) => policy === undefined || firewall.policy === policy);
  if (proposals.length === 0) {
    const names = all.map(({ firewall }) => firewall.policy).join(', ');
    throw usageError(
      all.length === 0
        ? 'No firewall is in detect mode. Set mode: detect, and run this after a period of ordinary traffic.'
        : `${policy ?? ''} is not a firewall in detect mode. Choose from ${names}.`,
    );
  }
  return options.output === 'json'
    ? `${JSON.stringify(proposals, undefined, 2)}\n`
    : proposals.map(proposalYaml).join('---\n');
}
