import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { freePorts } from '../../../test/support/free-ports.js';
import { PinnedProcess, proxyCores } from '../pinned-process.js';
import { SITE_CACHE_MIB } from '../site-origin.js';
import type { Contender, Setup } from './contender.js';

const CACHE_PREFIX = `sub vcl_recv {
  if (req.url !~ "^/c/") { return (pass); }
  return (hash);
}`;
/** Varnish keeps only the compressed copy, so text is compressed only where the clients of the scenario accept gzip. */
const COMPRESS_PAGE = `sub vcl_backend_response {
  if (bereq.url == "/text/60000/") { set beresp.do_gzip = true; }
}`;

/** For scenarios with a cache. */
export async function startVarnish({ directory, origin, traffic, workers = 1 }: Setup): Promise<Contender> {
  const [http = 0] = await freePorts(1);
  const file = path.join(directory, 'varnish.vcl');
  writeFileSync(
    file,
    `vcl 4.1;
backend origin { .host = "127.0.0.1"; .port = "${origin}"; }
${traffic === 'site' ? COMPRESS_PAGE : CACHE_PREFIX}
`,
  );
  const process = await PinnedProcess.start({
    name: 'varnish',
    core: proxyCores(workers),
    command: [
      ...['varnishd', '-F', '-n', path.join(directory, 'varnish'), '-f', file],
      ...[
        '-a',
        `127.0.0.1:${http}`,
        '-s',
        `malloc,${traffic === 'site' ? SITE_CACHE_MIB : 512}m`,
        '-T',
        'none',
      ],
      ...['-p', `thread_pools=${workers}`, '-p', 'thread_pool_min=100'],
    ],
    port: http,
  });
  return { name: 'varnish', transport: null, origin, http, https: 0, process };
}
