import koffi from 'koffi';
import { family } from '../process-meter.js';

const libc = koffi.load(null);
const getClock = libc.func('int clock_getcpuclockid(int, void *)');
const getTime = libc.func('int clock_gettime(int, void *)');

/** CPU time of a process and its children, in µs. /proc counts in steps of 10 ms, which is too coarse for short turns. */
export function exactCpuMicros(pid: number): number {
  const clock = new Int32Array(1);
  const time = new BigInt64Array(2);
  let micros = 0;
  for (const each of family(pid)) {
    const hasEnded = getClock(each, clock) !== 0 || getTime(clock[0], time) !== 0;
    if (!hasEnded) micros += Number(time[0]) * 1e6 + Number(time[1]) / 1e3;
  }
  return micros;
}
