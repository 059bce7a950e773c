import { execFileSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';

import { freePort } from '../../test/support/free-port.js';
import { unpackPackages } from './packages.js';
import { dataEnd, isReady, start, type Server } from './server.js';
import type { Database, Window } from './database.js';

export const GRAPHITE: Database = { provider: 'graphite', start: startGraphite, sendRequest };

async function startGraphite(directory: string): Promise<Server> {
  const programs = unpackPackages(path.resolve('build/time-series/packages/graphite'), ['graphite-web']);
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(path.join(directory, 'whisper/lab'), { recursive: true });
  mkdirSync(path.join(directory, 'log'));
  writeFileSync(path.join(directory, 'lab_settings.py'), settings(directory));
  writeFileSync(path.join(directory, 'fill.py'), FILL);
  writeFileSync(path.join(directory, 'serve.py'), SERVE);
  const { PYTHONPATH = '', ...others } = programs.environment;
  const env = { ...others, PYTHONPATH: `${PYTHONPATH}:${directory}` };
  const python = programs.find('usr/bin/python3');
  const end = dataEnd();
  execFileSync(python, ['fill.py', String(end)], { cwd: directory, env, stdio: 'inherit' });
  const port = await freePort();
  const stop = start(python, ['serve.py', String(port)], { cwd: directory, env, stdio: 'ignore' });
  await isReady(`http://127.0.0.1:${String(port)}/version/`);
  return { port, end, stop };
}

function settings(directory: string): string {
  return `SECRET_KEY = 'lab'
TIME_ZONE = 'Europe/Berlin'
LOG_ROTATION = False
LOG_DIR = '${directory}/log'
STORAGE_DIR = CONF_DIR = '${directory}'
WHISPER_DIR = '${directory}/whisper'
STANDARD_DIRS = [WHISPER_DIR]
INDEX_FILE = '${directory}/index'
CARBONLINK_HOSTS = []
DATABASES = {'default': {'NAME': '${directory}/graphite.db', 'ENGINE': 'django.db.backends.sqlite3'}}
`;
}

/** Series with gaps, of two archives; one has ended, and its file says so. */
const FILL = `import os, sys, whisper
end = int(sys.argv[1])
archives = [(15, 4 * 60 * 5), (60, 60 * 24)]

def fill(name, archives, start, end, value):
    path = 'whisper/lab/' + name + '.wsp'
    whisper.create(path, archives, xFilesFactor=0.0)
    points = [(time, value(time // 15)) for time in range(start, end, 15)]
    whisper.update_many(path, [point for point in points if point[1] is not None])

fill('requests', archives, end - 6 * 3600, end, lambda i: i % 700 * 3)
fill('load', archives, end - 6 * 3600, end, lambda i: i % 7 / 4)
fill('gaps', archives, end - 6 * 3600, end, lambda i: None if i % 60 > 40 else i % 5)
os.mkdir('whisper/other')
fill('../other/ended', archives, end - 6 * 3600, end - 7200, lambda i: i % 3)
fill('../other/running', archives, end - 6 * 3600, end, lambda i: i % 4)
fill('../other/slow', [(60, 60 * 24)], end - 6 * 3600, end, lambda i: i % 4)
os.utime('whisper/other/ended.wsp', (end - 7200, end - 7200))
`;

const SERVE = `import os, sys
from socketserver import ThreadingMixIn
from wsgiref.simple_server import make_server, WSGIServer, WSGIRequestHandler
os.environ['DJANGO_SETTINGS_MODULE'] = 'graphite.settings'
os.environ['GRAPHITE_SETTINGS_MODULE'] = 'lab_settings'
from django.core.wsgi import get_wsgi_application
from django.core.management import call_command

class Server(ThreadingMixIn, WSGIServer):
    daemon_threads = True

class Quiet(WSGIRequestHandler):
    def log_message(self, *parts):
        pass

application = get_wsgi_application()
call_command('migrate', '--run-syncdb', verbosity=0)
make_server('127.0.0.1', int(sys.argv[1]), application, Server, Quiet).serve_forever()
`;

const PANELS: readonly (readonly string[])[] = [
  ['lab.*'],
  [`alias(sumSeries(lab.*), 'all "of" (them)')`, 'aliasByNode(scale(lab.load, 2), 1)'],
  ['perSecond(lab.requests)'],
  ['other.{running,ended}'],
  ['movingAverage(lab.{load,gaps}, 5)'],
  // For the server alone.
  ['other.*'],
  // In some windows, its first points are in the older archive.
  ['movingAverage(lab.load, 240)'],
  ['nothing.at.all'],
];

function sendRequest({ fromMs, toMs, stepMs }: Window): ReturnType<Database['sendRequest']> {
  return PANELS.map((targets, index) => {
    const parameters = new URLSearchParams(targets.map((target): [string, string] => ['target', target]));
    parameters.set('from', String(Math.floor(fromMs / 1000)));
    parameters.set('until', String(Math.floor(toMs / 1000)));
    parameters.set('format', 'json');
    if (stepMs > 15_000)
      parameters.set('maxDataPoints', String(Math.floor((toMs - fromMs) / stepMs) + index));
    return index % 2 === 0
      ? { path: `/render?${parameters.toString()}` }
      : { path: '/render', body: parameters };
  });
}
