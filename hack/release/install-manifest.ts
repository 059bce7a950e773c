/** Prints install.yaml: config/default as one file, with the image that IMAGE names. */
import { readFileSync } from 'node:fs';

import { run } from '../chart/helm.js';

const { version } = JSON.parse(readFileSync('package.json', 'utf8')) as { readonly version: string };
const localImage = `image: trickster-gateway:${version}\n`;
const manifests = run('kubectl', 'kustomize', 'config/default');
const image = process.env['IMAGE'] ?? '';
if (image !== '' && !manifests.includes(localImage)) {
  throw new Error(`config/image/kustomization.yaml does not name trickster-gateway:${version}`);
}
process.stdout.write(
  `# trickster-gateway ${version}. Install the Gateway API CRDs first, then: kubectl apply -f install.yaml\n` +
    (image === '' ? manifests : manifests.replaceAll(localImage, `image: ${image}\n`)),
);
