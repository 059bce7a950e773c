/** Programs of Debian's packages, unpacked and not installed: installing would start servers. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import path from 'node:path';

export interface Unpacked {
  /** Where a file of a package is: here, or on the machine when the package is installed. */
  find(file: string): string;
  /** For programs that look for what other packages have. */
  readonly environment: NodeJS.ProcessEnv;
}

/** In: a folder that keeps them between runs. What they depend on comes along, unless the machine has it. */
export function unpackPackages(directory: string, packages: readonly string[]): Unpacked {
  const root = path.join(directory, 'root');
  if (!existsSync(root)) {
    mkdirSync(path.join(directory, 'partial'), { recursive: true });
    download(directory, packages);
    mkdirSync(root);
    for (const archive of readdirSync(directory).filter((name) => name.endsWith('.deb')))
      execFileSync('dpkg', ['-x', path.join(directory, archive), root]);
  }
  const libraries = ['usr/lib', 'lib'].map((name) => path.join(root, name, 'x86_64-linux-gnu'));
  return {
    find: (file) => (existsSync(path.join(root, file)) ? path.join(root, file) : path.join('/', file)),
    environment: {
      PATH: process.env['PATH'],
      LD_LIBRARY_PATH: [...libraries, path.join(root, 'usr/lib/x86_64-linux-gnu/libmariadb3')].join(':'),
      PYTHONPATH: path.join(root, 'usr/lib/python3/dist-packages'),
    },
  };
}

function download(directory: string, packages: readonly string[]): void {
  const options = ['-qq', '-y', '--download-only', '--no-install-recommends'];
  const settings = ['Debug::NoLocking=1', `Dir::Cache::archives=${directory}`].flatMap((text) => [
    '-o',
    text,
  ]);
  execFileSync('apt-get', ['install', ...options, ...settings, ...packages], { stdio: 'inherit' });
}
