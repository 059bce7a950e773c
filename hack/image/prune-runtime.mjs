/**
 * Removes what never runs from an installation in the current directory: type declarations, source maps, manuals, and the
 * generated API classes of the Kubernetes client. The image and the kubectl plugin's archive are made from the result.
 */
import { existsSync, readdirSync, rmSync } from 'node:fs';
import path from 'node:path';

const UNUSED_FILE = /\.(?:map|[cm]?ts|md|tsbuildinfo)$/i;
const LEGAL_NOTICE = /licen[cs]e|notice|copying/i;
/** Their source maps stay, so that stack traces name source files. */
const BUNDLE = /^dist\/bundle\/|\/worker\.bundle\./;

/** `loadClientOf` keeps the client from importing these. */
const API_CLASSES = ['apis', 'models', 'types'].map(
  (name) => `node_modules/@kubernetes/client-node/dist/gen/${name}`,
);

if (existsSync('node_modules/mocha'))
  throw new Error('This is a development installation. Run `npm prune --omit=dev` on a copy.');

const remove = (file) => rmSync(file, { recursive: true, force: true });
for (const directory of [...API_CLASSES, 'node_modules/.bin', 'node_modules/@types']) remove(directory);
// Native modules for the Bare runtime, which tar-fs declares. Node never loads them.
for (const name of readdirSync('node_modules'))
  if (name.startsWith('bare-')) remove(`node_modules/${name}/prebuilds`);
for (const root of ['dist', 'node_modules'])
  for (const entry of readdirSync(root, { recursive: true, withFileTypes: true })) {
    const file = path.join(entry.parentPath, entry.name);
    if (entry.isFile() && UNUSED_FILE.test(file) && !LEGAL_NOTICE.test(entry.name) && !BUNDLE.test(file))
      remove(file);
  }
