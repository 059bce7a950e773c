import { echoLoad } from '../load/native.js';
import { lanes, type Scenario } from '../scenario.js';

const common = { measure: 'cpu', traffic: 'streams' } as const;

/** Bytes that nobody looks at. HAProxy has no UDP. */
export const relays: readonly Scenario[] = [
  {
    ...common,
    name: 'tcp-relay',
    title: 'TCP relay, round trips of 1 KB, 64 connections',
    lanes: lanes(['trickster', 'nginx', 'haproxy'], ({ http }, seconds) => echoLoad(http, 64, seconds)),
  },
  {
    ...common,
    name: 'udp-relay',
    title: 'UDP relay, round trips of 1 KB, 64 clients',
    lanes: lanes(['trickster', 'nginx'], ({ http }, seconds) => echoLoad(http, 64, seconds, 'udp')),
  },
];
