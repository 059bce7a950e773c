import { readFileSync } from 'node:fs';

export interface ContainerMemory {
  readonly limitBytes: number;
  /** What is left below the limit, including what the kernel can reclaim. */
  readonly availableBytes: number;
  /** The part of the usage that is in the buffers of sockets. */
  readonly socketBytes: number;
}

/** The directory of this process in the cgroup v2 hierarchy. Version 1 does not count sockets towards the limit. */
export function cgroupDirectory(file = '/proc/self/cgroup'): string | undefined {
  const [, path] = /^0::(.*)$/m.exec(readOrEmpty(file)) ?? [];
  return path === undefined ? undefined : `/sys/fs/cgroup${path}`;
}

/** Returns undefined if the cgroup has no memory limit. */
export function readContainerMemory(directory: string): ContainerMemory | undefined {
  const limitBytes = Number(readOrEmpty(`${directory}/memory.max`));
  if (!(limitBytes > 0)) return undefined;
  const lines = readOrEmpty(`${directory}/memory.stat`).split('\n');
  const bytesOf = (name: string): number =>
    Number(lines.find((line) => line.startsWith(`${name} `))?.slice(name.length) ?? 0);
  const reclaimable = bytesOf('active_file') + bytesOf('inactive_file') + bytesOf('slab_reclaimable');
  const usedBytes = Number(readOrEmpty(`${directory}/memory.current`)) - reclaimable;
  return { limitBytes, availableBytes: limitBytes - usedBytes, socketBytes: bytesOf('sock') };
}

function readOrEmpty(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}
