/** Whether the gateway's pods have enough memory for a configuration. */
import { listAt, textAt } from '../../../control-plane/kube/client/json.js';
import { defaultWorkers } from '../../../options/default-sizes.js';
import {
  ConfigurationMeter,
  findMemoryShortage,
  inspectorsOf,
  type MemoryDemand,
  withoutFirewall,
  workersToStart,
} from '../../../options/memory-estimate.js';
import type { Options } from '../../../options/schema.js';
import type { ProxyConfiguration } from '../../../shared/ir/proxy-configuration.js';
import type { ProcessLimits } from '../../../shared/util/process/process-limits.js';
import { parseSize } from '../../../shared/util/text/size.js';

export interface PodResources extends ProcessLimits {
  /** From `--workers` or its environment variable. */
  readonly workers: number | undefined;
}

/** Of the pod with the lowest memory limit, if any has one. Without a CPU limit, the next node may have any number of cores. */
export function resourcesOf(pods: readonly unknown[]): PodResources | undefined {
  const all = pods.flatMap((pod) => {
    const containers = listAt(pod, 'spec', 'containers');
    const container = containers.find((one) => named(one, 'ports', 'mgmt')) ?? containers[0];
    const [memoryBytes, cpus = Infinity] = ['memory', 'cpu'].map((name) =>
      parseQuantity(textAt(container, 'resources', 'limits', name)),
    );
    return memoryBytes
      ? [{ memoryBytes, cores: Math.max(1, Math.floor(cpus)), workers: workersOf(container) }]
      : [];
  });
  return all.sort((a, b) => a.memoryBytes - b.memoryBytes)[0];
}

function named(container: unknown, list: 'ports' | 'env', name: string): unknown {
  return listAt(container, list).find((one) => textAt(one, 'name') === name);
}

/** The API server writes fractions in thousandths, also those of bytes. */
function parseQuantity(text = ''): number | undefined {
  return /^\d+m$/.test(text) ? Number.parseInt(text, 10) / 1000 : parseSize(text);
}

function workersOf(container: unknown): number | undefined {
  const [, flag] = /--workers[= ](\d+)/.exec(listAt(container, 'args').join(' ')) ?? [];
  return Number(flag ?? textAt(named(container, 'env', 'TRICKSTER_WORKERS'), 'value')) || undefined;
}

export function checkPodMemory(
  configuration: ProxyConfiguration,
  { engine, caches, management }: Options,
  pod: PodResources | undefined,
): { readonly severity: 'warning' | 'note'; readonly message: string } | undefined {
  if (!pod) return undefined;
  const configured = pod.workers ?? engine.workers;
  const most = configured || defaultWorkers(pod);
  const wanted = {
    size: new ConfigurationMeter().measure(configuration),
    caches,
    historyBytes: management.historyBytes,
    workers: most,
    inspectors: inspectorsOf(engine, pod, most),
  };
  const start = (demand: MemoryDemand) => {
    const workers = workersToStart(demand, pod.memoryBytes, { workers: configured });
    return { workers, shortage: findMemoryShortage({ ...demand, workers }, pod.memoryBytes) };
  };
  const { workers, shortage } = start(wanted);
  if (shortage) {
    // Inspectors start on demand, and only large uploads bring them to their peak.
    const severity = start(withoutFirewall(wanted)).shortage ? 'warning' : 'note';
    return { severity, message: `${shortage.cause}. ${shortage.fix}` };
  }
  const avoided = findMemoryShortage(wanted, pod.memoryBytes);
  return (
    avoided && {
      severity: 'note',
      message: `${avoided.cause}. A pod starts at most ${workers}. ${avoided.fix}`,
    }
  );
}
