import { concatMap, distinctUntilChanged, EMPTY, map, type Observable, of } from 'rxjs';

import { GATEWAY_GROUP } from '../../apis/groups.js';
import type { Logger } from '../../../shared/telemetry/logger.js';
import { messageOf } from '../../../shared/util/errors.js';
import type { ServedKinds } from './discovery.js';
import { textAt } from '../client/json.js';
import type { KubeClient } from '../client/kube-client.js';
import { crdPath } from '../client/resource-path.js';

/** The minor versions of Gateway API 1.x whose fields this version knows. */
const SUPPORTED = { first: 2, last: 7 };

export interface BundleVersionOptions {
  readonly client: Pick<KubeClient, 'get'>;
  readonly logger: Logger;
}

/**
 * Emits the installed Gateway API version each time its CRDs appear, and logs a version whose fields may
 * differ. Emits nothing without permission to read it. Never fails.
 */
export function bundleVersions(
  served$: Observable<ServedKinds>,
  { client, logger }: BundleVersionOptions,
): Observable<string> {
  return served$.pipe(
    map((served) => served.get('Gateway')?.version),
    distinctUntilChanged(),
    concatMap((version) => (version === undefined ? EMPTY : readVersion(client, logger))),
    concatMap((version) => {
      if (version === undefined) return EMPTY;
      warnOf(version, logger);
      return of(version);
    }),
  );
}

async function readVersion(client: Pick<KubeClient, 'get'>, logger: Logger): Promise<string | undefined> {
  try {
    const crd = await client.get(crdPath({ plural: 'gateways', group: GATEWAY_GROUP }));
    return textAt(crd, 'metadata', 'annotations', `${GATEWAY_GROUP}/bundle-version`);
  } catch (error) {
    logger.debug({ problem: messageOf(error) }, 'cannot read the Gateway API version');
    return undefined;
  }
}

function warnOf(version: string, logger: Logger): void {
  const { first, last } = SUPPORTED;
  const minor = Number(/^v1\.(\d+)\b/.exec(version)?.[1] ?? NaN);
  if (minor >= first && minor <= last) logger.info({ version }, 'Gateway API found');
  else {
    logger.warn(
      { version, supported: `v1.${first} to v1.${last}` },
      'untested Gateway API version: fields may be missing or reported as unknown',
    );
  }
}
