/** What the users of an Express site do, behind the manual's general cache policies. */
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { utimesSync } from 'node:fs';

import { checkCaching } from './cache-check/check-caching.js';
import { blockOfManual, fromManual, parseManifests } from './support/manifests.js';
import type { TestRun } from './support/test-run.js';
import { basic, Visitor } from './support/visitor.js';

const PAGE = `<link rel="stylesheet" href="/assets/app.css"><h1></h1><p></p><script src="app.js"></script>`;
const SCRIPT = `for (const [tag, url] of [['h1', 'prices.json'], ['p', '/api/me']])
  fetch(url).then(async (response) => (document.querySelector(tag).textContent = await response.text()));`;

const firstPolicy = () => fromManual('guides/caching.md', 'Attach a cache policy');

/** Express derives an ETag from the size and the time of a file, so those of two users can be equal. */
function writePersonalFile(run: TestRun, name: string, user: string): void {
  utimesSync(run.directory.write(name, user.padEnd(10)), 1, 1);
}

/** A page from `express.static` with data and a session, and a release that replaces the files. */
export function checkSite(run: TestRun, backendPort: number): Promise<void> {
  const release = (name: string): void => {
    const files = {
      'index.html': `<title>${name}</title>${PAGE}`,
      'app.js': SCRIPT,
      'prices.json': `"${name}"`,
    };
    for (const [file, text] of Object.entries(files)) run.directory.write(`public/${file}`, text);
  };
  return checkCaching(run, {
    title: 'sessions',
    backendPort,
    recipes: {
      'caching guide': { objects: firstPolicy() },
      'raised hit ratio': {
        objects: fromManual('guides/caching.md', 'Raise the hit ratio'),
        promisedAge: '1d',
        limitsBackend: true,
      },
      // Varnish's default lifetime. The VCL's grace does not apply to `max-age=0`.
      Varnish: { objects: fromManual('migrate/varnish.md', 'Convert the VCL'), promisedAge: '2m' },
    },
    logIn: async (site, name) => {
      const user = new Visitor(site);
      await user.visit(`/api/login?user=${name}`, {});
      return user;
    },
    work: async ({ alice, bob, stranger, browse }) => {
      release('winter');
      for (const [name, user] of Object.entries({ alice, bob, Unauthorized: stranger })) {
        const page = await browse(user, '/plain/');
        for (const text of ['winter', name]) await page.getByText(text).waitFor();
        await user.visit('/about');
      }
      for (const [name, user] of Object.entries({ alice, bob })) {
        writePersonalFile(run, `files/${name}`, name);
        assert.equal((await user.visit('/api/file')).text.trim(), name);
      }
      release('summer sale');
    },
  });
}

const FILTER = (source: string): string => `
apiVersion: trickstercache.org/v1alpha1
kind: TricksterFilter
metadata: { name: lifetime, namespace: shop }
spec: { source: ${JSON.stringify(source)} }
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterTrafficPolicy
metadata: { name: lifetime, namespace: shop }
spec:
  targetRefs: [{ kind: HTTPRoute, name: shop }]
  phase: Late
  filters: [{ name: lifetime }]
`;

/** Each user's files from `res.sendFile`, after a login at the gateway. */
export function checkDocuments(run: TestRun, backendPort: number): Promise<void> {
  const login = fromManual('guides/basic-auth.md', 'Create the users and the policy', {
    'alice:$apr1': `bob:{SHA}${hash('sha1', 'wonderland', 'base64')}\n    alice:$apr1`,
  });
  const filter = parseManifests(
    FILTER(blockOfManual('guides/filters.md', 'A lifetime by content type', 'ts', {})),
  );
  return checkCaching(run, {
    title: 'login at the gateway',
    backendPort,
    setup: { objects: login },
    recipes: {
      'lifetime filter': {
        objects: [...login, ...firstPolicy(), ...filter],
        configuration: { kubernetes: { defaults: { filters: true } } },
      },
    },
    // In a direct request, this header stands for the gateway's login. The gateway replaces it.
    credentialHeaders: ['x-remote-user'],
    logIn: (site, name) => new Visitor(site, {}, [basic(name, 'wonderland'), ['x-remote-user', name]]),
    work: async ({ alice, bob }) => {
      const files = ['scan.png', 'report.html'];
      for (const file of files)
        for (const name of ['alice', 'bob']) writePersonalFile(run, `documents/${name}/${file}`, name);
      for (const file of files) for (const user of [alice, bob]) await user.visit(`/documents/${file}`);
      run.directory.write('documents/alice/report.html', 'The corrected report');
    },
  });
}
