/** JupyterLab's contents API, behind a firewall that `tune-waf` has tuned. The code in the files is model-written. */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';

import { freePort } from '../../test/support/free-port.js';
import { checkCaching } from './cache-check/check-caching.js';
import { installPython } from './support/packages.js';
import type { Application } from './support/test-run.js';
import { checkTuning, type User } from './support/tuned-firewall.js';
import { Visitor } from './support/visitor.js';

/** Each user has other code and another file name. */
const FILES = [
  ['report', 'import os\nprint(os.system("ls -l"))\nrows = open("../data/sales.csv").read()\n'],
  [
    'plots/chart',
    'from IPython.display import HTML\nHTML("<script>draw()</script>")\nprint(eval("1 + 1"))\n',
  ],
  [
    'orders',
    'import sqlite3\nrows = db.execute("select a from b union select c from d")\nexec(open("a.py").read())\n',
  ],
  [
    'plots/new model',
    'import subprocess\nsubprocess.run("cd /tmp; curl -O $URL", shell=True)\nhtml = "<iframe src=a>"\n',
  ],
] as const;

export const jupyterlab: Application = {
  name: 'jupyterlab',
  async test(run) {
    const [port, token] = [await freePort(), randomUUID()];
    const env = {
      PYTHONPATH: installPython('jupyterlab==4.7.0'),
      HOME: run.directory.path,
      JUPYTER_TOKEN: token,
    };
    run.directory.write('files/plots/.keep', '');
    const flags = `--core-mode --allow-root --no-browser --ip=127.0.0.1 --port=${port} --ServerApp.root_dir=files`;
    await run.start('python3', ['-m', 'jupyterlab', ...flags.split(' ')], { port, env });
    const work = async ({ number, origin, headers }: User): Promise<void> => {
      const call = async (method: string, path: string, body?: object): Promise<void> => {
        const response = await fetch(`${origin}/api/contents/${path}`, {
          method,
          headers: { ...headers, authorization: `token ${token}`, 'content-type': 'application/json' },
          ...(body && { body: JSON.stringify(body) }),
        });
        assert.ok(response.ok, `${method} ${path}: ${response.status} ${await response.text()}`);
      };
      const [name, source] = FILES[number] ?? FILES[0];
      await call('PUT', `${name}.py`, { type: 'file', format: 'text', content: source });
      assert.equal(readFileSync(run.directory.at(`files/${name}.py`), 'utf8'), source);
      const cell = (text: string) => ({
        cell_type: 'code',
        source: text,
        metadata: {},
        outputs: [],
        execution_count: null,
      });
      const cells = [...Array.from({ length: number }, () => cell('x = 1')), cell(source)];
      const content = { cells, metadata: {}, nbformat: 4, nbformat_minor: 4 };
      await call('PUT', `${name}.ipynb`, { type: 'notebook', format: 'json', content });
      await call('GET', `${name}.ipynb?content=1`);
      await call('POST', `${name}.ipynb/checkpoints`, {});
      await call('PATCH', `${name}.py`, { path: `${name}-old.py` });
      await call('DELETE', `${name}-old.py`);
    };
    await checkTuning(run, {
      backendPort: port,
      openPath: '/api',
      // Notebooks need the rules for content off for the files below it.
      tunedPath: '/api/contents',
      work,
    });
    await checkCaching(run, {
      backendPort: port,
      // JupyterLab has one account. A script sends the token, and a browser exchanges it for a cookie.
      logIn: async (site, name) => {
        if (name === 'alice') return new Visitor(site, {}, [['authorization', `token ${token}`]]);
        const user = new Visitor(site);
        await user.visit(`/lab?token=${token}`);
        return user;
      },
      work: async ({ site, alice, bob }) => {
        run.directory.write('files/report.py', 'first = 1');
        for (const user of [alice, bob]) for (const path of ['/lab', '/api/contents']) await user.visit(path);
        await alice.visit('/files/report.py');
        await work({ number: 0, origin: site.origin, headers: {} });
      },
    });
  },
};
