import {
  type CachePurger,
  describePurge,
  purgeProblems,
  type PurgeRequest,
} from '../../shared/ir/purge-request.js';
import type { Logger } from '../../shared/telemetry/logger.js';
import { type Action, json, type Reply } from './management-server.js';

const LISTS = ['url', 'prefix', 'host', 'tag'] as const;
const FLAGS = ['everything', 'soft'] as const;
const NAMES: readonly string[] = [...LISTS, ...FLAGS, 'namespace'];

/** `POST /trickster/purge`: parameters in the URL or as a form, those of {@link LISTS} as often as one likes. */
export function purgeAction(purger: CachePurger, logger: Logger): Action {
  return async (parameters, caller): Promise<Reply> => {
    const request = requestOf(parameters);
    const problems = [...unknownParameters(parameters), ...purgeProblems(request)];
    if (problems.length > 0) return { status: 400, body: `${problems.join('\n')}\n` };
    const { objects } = await purger.purge(request);
    logger.info({ by: caller, purged: describePurge(request), objects }, 'cache purged');
    return json({ objects });
  };
}

function requestOf(parameters: URLSearchParams): PurgeRequest {
  const namespace = parameters.get('namespace');
  return {
    urls: parameters.getAll('url'),
    prefixes: parameters.getAll('prefix'),
    hosts: parameters.getAll('host'),
    tags: parameters.getAll('tag'),
    everything: isSet(parameters, 'everything'),
    soft: isSet(parameters, 'soft'),
    ...(namespace !== null && { namespace }),
  };
}

function isSet(parameters: URLSearchParams, name: string): boolean {
  return ['', 'true'].includes(parameters.get(name) ?? 'false');
}

/** A misspelt name must not purge more, or less, than was meant. */
function unknownParameters(parameters: URLSearchParams): readonly string[] {
  const unknown = [...new Set(parameters.keys())].filter((name) => !NAMES.includes(name));
  const unclear = FLAGS.filter((name) => !['', 'true', 'false', null].includes(parameters.get(name)));
  return [
    ...unknown.map((name) => `unknown parameter ${JSON.stringify(name)}; use ${NAMES.join(', ')}`),
    ...unclear.map((name) => `${name} must be true or false`),
  ];
}
