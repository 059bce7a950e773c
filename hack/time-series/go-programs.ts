/** Servers that Debian does not package, built from their Go modules. A first build takes minutes. */
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';

interface GoProgram {
  readonly name: string;
  readonly version: string;
  /** The environment variable that can name a binary to use instead. */
  readonly variable: string;
  readonly tags?: string;
}

/** Returns the path of the binary, which is kept between runs. */
export async function goProgram({ name, version, variable, tags = '' }: GoProgram): Promise<string> {
  const given = process.env[variable] ?? '';
  if (given !== '') return given;
  const cwd = path.resolve('build/time-series/programs', `${path.basename(name)}-${version}`);
  const binary = path.join(cwd, path.basename(name));
  if (existsSync(binary)) return binary;
  console.log(`building ${name}@${version}`);
  mkdirSync(cwd, { recursive: true });
  // `go install NAME@VERSION` refuses modules with replace directives.
  writeFileSync(path.join(cwd, 'go.mod'), 'module programs\n');
  const options = { cwd, env: { ...process.env, GOBIN: cwd, CGO_ENABLED: '0' } };
  await promisify(execFile)('go', ['get', `${name}@${version}`], options);
  await promisify(execFile)('go', ['install', `-tags=${tags}`, name], options);
  return binary;
}
