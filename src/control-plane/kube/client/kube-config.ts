import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';

import { KubeConfig } from '@kubernetes/client-node/dist/config.js';
import { parse } from 'yaml';

import { messageOf, OperatorError } from '../../../shared/util/errors.js';
import { listAt, textAt } from './json.js';

/** Where credentials come from. Without a path: the service account of the pod, else `$KUBECONFIG`, else `~/.kube/config`. */
export interface KubeConfigLocation {
  readonly kubeconfig?: string;
  readonly inCluster?: boolean;
}

/**
 * Reads the configuration of the API client. Throws ERR_ENVIRONMENT with the file and the cause.
 * It is called again when credentials are refused, so a rotated file or token is picked up.
 */
export function loadKubeConfig({ kubeconfig, inCluster = false }: KubeConfigLocation): KubeConfig {
  const config = new KubeConfig();
  try {
    if (kubeconfig !== undefined) config.loadFromFile(kubeconfig);
    else if (inCluster) config.loadFromCluster();
    else config.loadFromDefault();
    if (kubeconfig !== undefined || !inCluster)
      useTokenFile(config, kubeconfig === undefined ? defaultFiles() : [kubeconfig]);
  } catch (error) {
    const where = kubeconfig ?? (inCluster ? 'the service account' : 'the default kubeconfig');
    throw new OperatorError('ERR_ENVIRONMENT', `${where} cannot be read: ${messageOf(error)}`, {
      cause: error,
    });
  }
  if (config.getCurrentCluster() === null) {
    throw new OperatorError(
      'ERR_ENVIRONMENT',
      `${kubeconfig ?? 'the default kubeconfig'}: no cluster for context "${config.getCurrentContext()}"`,
    );
  }
  return config;
}

function defaultFiles(): readonly string[] {
  const named = (process.env['KUBECONFIG'] ?? '').split(delimiter).filter((file) => file !== '');
  return (named.length > 0 ? named : [join(homedir(), '.kube', 'config')]).filter((file) => existsSync(file));
}

/**
 * The library ignores a user's `tokenFile`. As in client-go, it is relative to its kubeconfig, takes precedence over
 * `token`, and is read again periodically.
 */
function useTokenFile(config: KubeConfig, files: readonly string[]): void {
  const user = config.getCurrentUser();
  if (user === null) return;
  for (const file of files) {
    const entry = listAt(parse(readFileSync(file, 'utf8')), 'users').find(
      (one) => textAt(one, 'name') === user.name,
    );
    if (entry === undefined) continue;
    const path = textAt(entry, 'user', 'tokenFile') ?? '';
    const tokenFile = resolve(dirname(file), path);
    if (path === '' || (user.token !== undefined && !existsSync(tokenFile))) return;
    const { token: _replaced, ...rest } = user;
    const withFile = { ...rest, authProvider: { name: 'tokenFile', config: { tokenFile } } };
    config.users = config.users.map((one) => (one === user ? withFile : one));
    return;
  }
}

const NAMESPACE_FILE = '/var/run/secrets/kubernetes.io/serviceaccount/namespace';

/** The namespace this process runs in: of the pod, else of the context, else `default`. */
export function ownNamespace(config: KubeConfig, file = NAMESPACE_FILE): string {
  try {
    const namespace = readFileSync(file, 'utf8').trim();
    if (namespace !== '') return namespace;
  } catch {
    // Outside of a pod there is no such file.
  }
  return config.getContextObject(config.getCurrentContext())?.namespace ?? 'default';
}
