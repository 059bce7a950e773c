import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { until } from '../support/until.js';

/** Calls `use` while nginx serves the directives of an `http` block, which must listen on `port`. */
export async function withNginx<T>(directives: string, port: number, use: () => Promise<T>): Promise<T> {
  const directory = mkdtempSync(join(tmpdir(), 'nginx-'));
  const file = join(directory, 'nginx.conf');
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (kind) => `${kind}_temp_path ${directory};`,
  );
  writeFileSync(
    file,
    `load_module /usr/lib/nginx/modules/ngx_http_headers_more_filter_module.so;
    daemon off; master_process off; pid ${directory}/pid; error_log stderr crit; events {}
    http { root ${directory}; access_log off; port_in_redirect off; ${temporary.join(' ')}\n${directives}\n}`,
  );
  const nginx = spawn('nginx', ['-p', directory, '-c', file], { stdio: 'inherit' });
  try {
    await once(nginx, 'spawn');
    await until(
      () =>
        fetch(`http://127.0.0.1:${port}/`).then(
          () => true,
          () => false,
        ),
      50,
      20_000,
    );
    return await use();
  } finally {
    nginx.kill();
    rmSync(directory, { recursive: true });
  }
}
