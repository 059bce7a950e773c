/** Installs and compiles the peers into build/, and returns the commands that start them. */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';

import {
  cachedDirectory,
  installConda,
  installDebian,
  installPython,
  ROOT,
} from '../apps/support/packages.js';

/** Takes the directory with the pattern and the certificates, and then `client` or `serve PORT PROTOCOL tls|plain`. */
export interface Peer {
  readonly program: string;
  readonly args: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
}

export type Peers = Readonly<Record<'go' | 'java' | 'python' | 'node' | 'tomcat', Peer> & { kestrel?: Peer }>;

const SOURCES = path.join(import.meta.dirname, 'peers');

export const PYTHON_PACKAGES = [
  ...['grpcio==1.86.1', 'typing_extensions==4.16.0'],
  ...[
    'requests==2.34.2',
    'urllib3==2.8.1',
    'certifi==2026.10.19.post1',
    'charset-normalizer==3.5.3',
    'idna==3.22',
  ],
  ...['uvicorn==0.59.1', 'h11==0.16.0', 'click==8.5.1'],
];

export function installPeers(isLong: boolean): Peers {
  installDebian('nginx', 'haproxy', 'curl', ...(isLong ? ['firefox-esr', 'libnss3-tools'] : []));
  const go = compiled('go', (directory) => [
    ['go', 'build', '-buildvcs=false', '-o', `${directory}/peer`, '.'],
  ]);
  const copyLibraries = 'org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies';
  const java = compiled('java', (directory) => [
    ['mvn', '-q', '-B', 'validate', copyLibraries, `-DoutputDirectory=${directory}`],
    ['javac', '-cp', `${directory}/*`, '-d', directory, 'Peer.java', 'Client.java', 'Backend.java'],
  ]);
  const tomcat = compiled('tomcat', (directory) => [
    ['mvn', '-q', '-B', 'validate', copyLibraries, `-DoutputDirectory=${directory}`],
    ['javac', '-cp', `${java}:${directory}/*`, '-d', directory, 'TomcatBackend.java'],
  ]);
  const env = { PYTHONPATH: installPython(...PYTHON_PACKAGES) };
  const typescript = ['--import', path.join(ROOT, 'hack/register-typescript.mjs')];
  return {
    go: { program: path.join(go, 'peer'), args: [] },
    java: { program: 'java', args: ['-XX:+UseSerialGC', '-cp', `${java}:${java}/*`, 'Peer'] },
    tomcat: {
      program: 'java',
      args: [
        '-XX:+UseSerialGC',
        '-XX:TieredStopAtLevel=1',
        '-cp',
        `${java}:${tomcat}:${tomcat}/*`,
        'TomcatBackend',
      ],
    },
    ...(isLong && { kestrel: installKestrel() }),
    python: { program: 'python3', args: ['-B', '-u', path.join(SOURCES, 'python/peer.py')], env },
    node: { program: process.execPath, args: [...typescript, path.join(SOURCES, 'node-backend.ts')] },
  };
}

function installKestrel(): Peer {
  const program = path.join(installConda('dotnet=10.0.100'), '../lib/dotnet/dotnet');
  const settings = [
    'CLI_TELEMETRY_OPTOUT=1',
    'CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE=1',
    'GENERATE_ASPNET_CERTIFICATE=0',
    'SYSTEM_GLOBALIZATION_INVARIANT=1',
    'NOLOGO=1',
  ];
  const build = [
    'env',
    ...settings.map((one) => `DOTNET_${one}`),
    program,
    'build',
    '--disable-build-servers',
  ];
  const output = compiled('kestrel', (directory) => [
    [...build, '-v', 'q', '-c', 'Release', '--source', directory, '--artifacts-path', directory],
  ]);
  return { program, args: [path.join(output, 'bin/Backend/release/Backend.dll')] };
}

/** Runs the commands in a folder of peers/, unless they have run for the same sources. Returns their output directory. */
function compiled(folder: string, commands: (directory: string) => readonly (readonly string[])[]): string {
  const cwd = path.join(SOURCES, folder);
  const sources = readdirSync(cwd).map((file) => readFileSync(path.join(cwd, file), 'utf8'));
  return cachedDirectory(`interop_${folder} ${sources.join('')}`, (directory) => {
    for (const [program = '', ...args] of commands(directory))
      execFileSync(program, args, { cwd, stdio: ['ignore', 2, 2] });
  });
}
