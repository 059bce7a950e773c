import type { ContenderName } from '../contenders/contender.js';
import { wrk } from '../load/wrk.js';
import type { Lane, Scenario } from '../scenario.js';

const lane = (name: string, contender: ContenderName, path: string): Lane => ({
  name,
  contender,
  load: ({ http }, seconds) =>
    wrk({ url: `http://127.0.0.1:${http}${path}`, connections: 64, seconds, headers: ['X-Bench: yes'] }),
});

/** What a script costs that reads one request header and sets another. Each proxy is also measured without it. */
export const scripts: Scenario = {
  name: 'scripts',
  title: 'a script that reads and sets a header, against none, 1 KB h1→h1',
  measure: 'cpu',
  traffic: 'http',
  hasScripts: true,
  lanes: [
    lane('trickster', 'trickster', '/1k'),
    lane('trickster with a filter', 'trickster', '/script/1k'),
    lane('nginx', 'nginx', '/1k'),
    lane('nginx with njs', 'nginx', '/njs/1k'),
    lane('nginx with Lua', 'nginx', '/lua/1k'),
  ],
};
