import { mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { createSecureContext } from 'node:tls';

import { merge } from 'rxjs';
import { stringify } from 'yaml';

import { decodeText } from '../../control-plane/files/decode-text.js';
import { readFiles, STANDARD_INPUT } from '../../control-plane/files/read-files.js';
import { loadOptions } from '../../options/load-options.js';
import { fileChanges } from '../../shared/util/async/file-changes.js';
import { messageOf, OperatorError } from '../../shared/util/errors.js';
import { EXIT } from './exit-codes.js';
import {
  clusterObjects,
  parseBackendUrl,
  PROXY_NAME,
  type ProxySettings,
  standaloneObjects,
} from './proxy-objects.js';
import { runCommand } from './run-command.js';

export interface ProxyFlags {
  readonly to: string;
  readonly port?: number;
  readonly hostname?: string;
  readonly tlsCert?: string;
  readonly tlsKey?: string;
  readonly cache?: boolean;
  readonly cacheWithCookies?: boolean;
  readonly cacheDir?: string;
  readonly provider?: string;
  readonly print?: 'standalone' | 'cluster';
  readonly config?: string;
}

const POLL_MS = 1000;

const SECRET_HINT = `# Add the certificate:\n#   kubectl create secret tls ${PROXY_NAME} --cert FILE --key FILE --dry-run=client -o yaml\n`;

/** `trickster-gateway proxy`: serves one backend, or prints the objects that would. Resolves with the exit status. */
export async function proxyCommand(flags: ProxyFlags): Promise<number> {
  const settings = settingsOf(flags);
  const manifests = checked(
    toYaml(flags.print === 'cluster' ? clusterObjects(settings) : standaloneObjects(settings)),
  );
  if (flags.print !== undefined) {
    process.stdout.write((settings.hasTls ? SECRET_HINT : '') + manifests);
    return EXIT.fine;
  }
  // Only this user can read the directory, which holds the private key.
  const source = mkdtempSync(join(tmpdir(), 'trickster-proxy-'));
  let stopWatching: (() => void) | undefined;
  try {
    writeFileSync(join(source, 'proxy.yaml'), manifests);
    if (flags.tlsCert !== undefined && flags.tlsKey !== undefined)
      stopWatching = watchCertificate(flags.tlsCert, flags.tlsKey, source);
    const cache =
      flags.cacheDir === undefined
        ? undefined
        : { provider: 'filesystem', filesystem: { cache_path: resolve(flags.cacheDir) } };
    return await runCommand(
      { source, warmUp: '0s', ...(flags.config !== undefined && { config: flags.config }) },
      cache && { caches: { default: cache } },
    );
  } finally {
    stopWatching?.();
    rmSync(source, { recursive: true, force: true });
  }
}

function settingsOf({
  to,
  port,
  hostname,
  tlsCert,
  tlsKey,
  cache,
  cacheWithCookies,
  cacheDir,
  provider,
  config,
}: ProxyFlags): ProxySettings {
  const hasTls = tlsCert !== undefined;
  if (hasTls !== (tlsKey !== undefined))
    throw new OperatorError('ERR_USAGE', '--tls-cert and --tls-key must be given together');
  return {
    to: parseBackendUrl(to),
    port: port ?? (hasTls ? 8443 : 8080),
    hostname: hostname?.toLowerCase(),
    hasTls,
    isCached: (cache ?? cacheWithCookies ?? cacheDir ?? provider) !== undefined,
    cookiesRequirePublic: cacheWithCookies !== true,
    provider,
    controllerName: loadOptions(config).options.kubernetes.controllerName,
  };
}

function toYaml(objects: readonly object[]): string {
  return objects.map((object) => stringify(object, { aliasDuplicateObjects: false })).join('---\n');
}

/** The schemas of the objects validate the flags. */
function checked(manifests: string): string {
  const problem = readFiles([STANDARD_INPUT], Buffer.from(manifests)).problems.find(
    ({ severity }) => severity === 'error',
  );
  if (!problem) return manifests;
  throw new OperatorError(
    'ERR_USAGE',
    `The flags produce an invalid ${problem.object?.kind ?? 'object'}: ${problem.path} ${problem.message}`,
  );
}

/** Keeps a Secret in `source` equal to the files, while they are a valid pair. Returns the function that stops it. */
function watchCertificate(certificateFile: string, keyFile: string, source: string): () => void {
  const write = (): void => {
    try {
      const [cert, key] = [decodeText(readFileSync(certificateFile)), decodeText(readFileSync(keyFile))];
      createSecureContext({ cert, key });
      const secret = {
        apiVersion: 'v1',
        kind: 'Secret',
        metadata: { name: PROXY_NAME },
        type: 'kubernetes.io/tls',
        stringData: { 'tls.crt': cert, 'tls.key': key },
      };
      writeFileSync(join(source, 'secret.tmp'), toYaml([secret]), { mode: 0o600 });
      renameSync(join(source, 'secret.tmp'), join(source, 'secret.yaml'));
    } catch (cause) {
      throw new OperatorError(
        'ERR_CONFIG_INVALID',
        `${certificateFile} and ${keyFile} are not a usable certificate and key: ${messageOf(cause)}`,
        { cause },
      );
    }
  };
  write();
  const watching = merge(fileChanges(certificateFile, POLL_MS), fileChanges(keyFile, POLL_MS)).subscribe({
    next: () => {
      try {
        write();
      } catch (error) {
        process.stderr.write(`${messageOf(error)}; the previous certificate stays in service\n`);
      }
    },
    error: (error: unknown) => process.stderr.write(`${messageOf(error)}\n`),
  });
  return () => {
    watching.unsubscribe();
  };
}
