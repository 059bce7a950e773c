import { readdirSync, readFileSync } from 'node:fs';

/** Where `fieldsOf` has the nice value. */
const NICE_FIELD = 16;

/** The kernel counts the time of threads in hundredths of a second. */
const MICROS_PER_TICK = 10_000;

/** CPU time of a process, its children and all their threads, also of those that have ended, in µs. */
export function cpuMicros(pid: number): number {
  let ticks = 0;
  for (const each of family(pid)) {
    // User and system time, and those of children that have ended and were waited for.
    const times = fieldsOf(`/proc/${each}/stat`).slice(11, 15);
    ticks += times.reduce((sum, time) => sum + Number(time), 0);
  }
  return ticks * MICROS_PER_TICK;
}

/** CPU time of everything on the machine, in µs. */
export function machineCpuMicros(): number {
  const [user = 0, nice = 0, system = 0, , , hard = 0, soft = 0] = read('/proc/stat')
    .split(/\s+/, 8)
    .slice(1)
    .map(Number);
  return (user + nice + system + hard + soft) * MICROS_PER_TICK;
}

/** Resident memory of a process and its children; what they share counts for each of them. */
export function residentBytes(pid: number): number {
  return bytesOfFamily(pid, 'status', /VmRSS:\s+(\d+)/);
}

/** Resident memory without the pages of files, which other processes of the same program share. */
export function anonymousBytes(pid: number): number {
  return bytesOfFamily(pid, 'status', /RssAnon:\s+(\d+)/);
}

/** The proportional set size (PSS) of a process and its children: a shared page is divided among its users. */
export function proportionalBytes(pid: number): number {
  return bytesOfFamily(pid, 'smaps_rollup', /^Pss:\s+(\d+)/m);
}

function bytesOfFamily(pid: number, file: string, field: RegExp): number {
  let kilobytes = 0;
  for (const each of family(pid)) kilobytes += Number(field.exec(read(`/proc/${each}/${file}`))?.[1] ?? 0);
  return kilobytes * 1024;
}

/** The most memory that a process had resident at any time. */
export function mostResidentBytes(pid: number): number {
  return Number(/VmHWM:\s+(\d+)/.exec(read(`/proc/${pid}/status`))?.[1] ?? 0) * 1024;
}

/** How often each thread of the given name has waited for something and gone on, in the order of their start. */
export function wakeUps(pid: number, threadName: string): number[] {
  return threadsNamed(pid, threadName).map((thread) =>
    Number(/^voluntary_ctxt_switches:\s+(\d+)/m.exec(read(`${thread}/status`))?.[1]),
  );
}

/** The nice value of each thread of the given name. One that ends while they are read is left out. */
export function niceValues(pid: number, threadName: string): number[] {
  return threadsNamed(pid, threadName).flatMap((thread) => {
    const value = fieldsOf(`${thread}/stat`)[NICE_FIELD];
    return value === undefined ? [] : [Number(value)];
  });
}

/** Their directories in /proc. */
function threadsNamed(pid: number, name: string): string[] {
  const threads = entries(`/proc/${pid}/task`).map((thread) => `/proc/${pid}/task/${thread}`);
  return threads.filter((thread) => read(`${thread}/comm`).trim() === name);
}

/** A process and all that descend from it, ancestors first. */
export function family(pid: number): number[] {
  const found = [pid];
  for (const task of entries(`/proc/${pid}/task`)) {
    const children = read(`/proc/${pid}/task/${task}/children`).trim();
    if (children !== '') found.push(...children.split(' ').flatMap((child) => family(Number(child))));
  }
  return found;
}

/** The fields behind the name, which may contain spaces; the first is the state. */
function fieldsOf(file: string): string[] {
  const text = read(file);
  return text.slice(text.lastIndexOf(')') + 2).split(' ');
}

function read(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    // The process has ended meanwhile.
    return '';
  }
}

function entries(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch {
    return [];
  }
}
