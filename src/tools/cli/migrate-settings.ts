/**
 * Finds the settings that apply to all Ingresses: the gateway's configuration file, and the ConfigMap of ingress-nginx.
 * That ConfigMap can have address lists and authentication, so nothing is converted while it is unknown.
 */

import { loadClientOf } from '../../app/environment/client-library.js';
import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import { isNamedLikeNginx, isNginxConfigMap } from '../../control-plane/apis/ingress/former-controller.js';
import { lacksConfigMap, restrictionOfClass } from '../../control-plane/ingress/former-installation.js';
import type { IngressSettings } from '../../control-plane/ingress/settings.js';
import { loadOptions, parseOptions } from '../../options/parse-options.js';
import type { Options } from '../../options/schema.js';
import { usageError } from '../../shared/util/errors.js';

export interface SettingsFlags {
  readonly config?: string;
  readonly kubeconfig?: string;
  readonly gatewayNamespace: string;
  /** `namespace/name`, or `none`. */
  readonly nginxConfigmap?: string;
}

export const NO_CONFIG_MAP = 'none';

const REMEDY = `pass --nginx-configmap NAMESPACE/NAME, or --nginx-configmap ${NO_CONFIG_MAP} if it has none`;

/** Without `--config`, the Ingresses of a cluster get the configuration of the gateway that runs there. */
export async function gatewayOptions(
  { config, kubeconfig, gatewayNamespace, nginxConfigmap }: SettingsFlags,
  readsCluster: boolean,
): Promise<{ readonly options: Options; readonly note: string }> {
  const fallback = { options: loadOptions(config).options, note: '' };
  if (config !== undefined || !readsCluster) return fallback;
  const { readGatewayConfigurations } = await loadClientOf(
    () => import('../../app/environment/read-gateway-configurations.js'),
  );
  const files = await readGatewayConfigurations(
    kubeconfig === undefined ? {} : { kubeconfig },
    gatewayNamespace,
  );
  const [first, ...others] = files ?? [];
  if (files && others.length === 0) {
    if (!first) return fallback;
    const origin = `ConfigMap ${first[0]}`;
    return {
      options: parseOptions(first[1], origin),
      note: `The gateway's configuration is from ${origin}\n`,
    };
  }
  if (nginxConfigmap !== undefined) return fallback;
  const cause = files
    ? `the namespace ${gatewayNamespace} has several configurations of the gateway (${[...files.keys()].join(', ')})`
    : "you may not read the gateway's pods or their configuration";
  throw usageError(`${cause}: pass --config FILE. If the gateway does not serve these Ingresses, ${REMEDY}`);
}

export interface ConfigMapChoice {
  /** The options with the ConfigMap, if there is one. */
  readonly options: Options;
  readonly note?: string;
  /** Why the Ingresses of ingress-nginx cannot be converted. */
  readonly problem?: string;
}

/** The flag decides, then the configuration file, and then the only ConfigMap of ingress-nginx in the input. */
export function chooseConfigMap(
  options: Options,
  flags: SettingsFlags,
  cluster: ClusterSnapshot,
): ConfigMapChoice {
  const { nginxConfigMap } = options.kubernetes.ingress;
  const named = flags.nginxConfigmap ?? nginxConfigMap;
  if (named === NO_CONFIG_MAP) return { options: withConfigMap(options, undefined, cluster) };
  if (named !== undefined) {
    const [namespace, name] = named.split('/');
    const problem = `the ConfigMap ${named} of ingress-nginx is not in the input: add the output of \`kubectl -n ${namespace ?? ''} get configmap ${name ?? ''} -o yaml\`, or pass --nginx-configmap ${NO_CONFIG_MAP} if there is none`;
    return {
      options: flags.nginxConfigmap === undefined ? options : withConfigMap(options, named, cluster),
      ...(!cluster.ConfigMap.has(named) && { problem }),
    };
  }
  const found = [...cluster.ConfigMap].flatMap(([key, { metadata }]) =>
    isNginxConfigMap(metadata) ? key : [],
  );
  const [only, ...others] = found;
  if (others.length > 0)
    return {
      options,
      problem: `ingress-nginx has several ConfigMaps (${found.join(', ')}): choose one with --nginx-configmap`,
    };
  if (only !== undefined)
    return {
      options: withConfigMap(options, only, cluster),
      note: `The settings of ingress-nginx are from ConfigMap ${only}\n`,
    };
  return {
    options,
    problem: `the ConfigMap of ingress-nginx is unknown: add it to the input, or ${REMEDY}`,
  };
}

/**
 * Why the chosen ConfigMap does not do for one of the converted classes. The flag can choose that of another ingress-nginx,
 * unless the class's own is known to restrict access.
 */
export function configMapMismatch(
  classNames: readonly string[],
  settings: IngressSettings,
  { nginxConfigmap }: SettingsFlags,
  { IngressClass, ConfigMap }: ClusterSnapshot,
): string | undefined {
  if (nginxConfigmap === NO_CONFIG_MAP) return undefined;
  for (const name of new Set(classNames)) {
    const ingressClass = IngressClass.get(name);
    if (!ingressClass || !lacksConfigMap(ingressClass, ConfigMap, settings)) continue;
    const own = restrictionOfClass(ingressClass, ConfigMap)?.configMap;
    if (own !== undefined)
      return `the ConfigMap ${own} restricts access, but does not apply to the class ${name}: convert that class separately, with --class ${name} --nginx-configmap ${own}`;
    if (nginxConfigmap === undefined)
      return `the class ${name} belongs to another ingress-nginx than the ConfigMap ${settings.nginxConfigMap ?? ''}: convert it separately with --class ${name}, and ${REMEDY}`;
  }
  return undefined;
}

/** The ConfigMap also applies to an ingress-nginx with a `--controller-class` of its own. */
function withConfigMap(
  options: Options,
  key: string | undefined,
  { IngressClass }: ClusterSnapshot,
): Options {
  const { nginxConfigMap: configured, ...ingress } = options.kubernetes.ingress;
  if (key === undefined && configured === undefined) return options;
  const named = [...IngressClass.values()].map(({ spec }) => spec.controller).filter(isNamedLikeNginx);
  const nginxControllers = [...(ingress.nginxControllers ?? []), ...named];
  const chosen = key === undefined ? ingress : { ...ingress, nginxConfigMap: key, nginxControllers };
  return { ...options, kubernetes: { ...options.kubernetes, ingress: chosen } };
}
