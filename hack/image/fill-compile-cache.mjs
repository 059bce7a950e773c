/**
 * Fills the compile cache of the installation in the current directory. Run it as the user who will run the gateway,
 * because Node keeps a cache for each user.
 */
import { readdirSync } from 'node:fs';
import { pathToFileURL } from 'node:url';

const load = (file) => import(pathToFileURL(file).href);

// The entry sets V8's flags, on which the cache depends, and turns the cache on.
process.argv = [process.execPath, 'trickster-gateway', 'version'];
await load('dist/src/main.js');
for (const name of readdirSync('dist/bundle')) if (name.endsWith('.js')) await load(`dist/bundle/${name}`);
// A worker's entry is compiled before it refuses to run on the main thread.
await load('dist/src/app/workers/worker.bundle.js').catch(() => undefined);
