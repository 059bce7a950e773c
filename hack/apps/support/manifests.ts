/** Kubernetes objects for the applications: those of the manual, and the few that the manual leaves to the reader. */
import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';

import { parseAllDocuments } from 'yaml';

import * as k8s from '../../../test/support/manifests.js';
import { ROOT } from './packages.js';

export type Manifest = k8s.Manifest;

/** Parses YAML with any number of objects. */
export function parseManifests(yaml: string): Manifest[] {
  return parseAllDocuments(yaml).map((document) => {
    const [error] = document.errors;
    if (error) throw error;
    return document.toJS() as Manifest;
  });
}

/** The sample application, on which the guides build. */
export function sampleManifests(): Manifest[] {
  const files = globSync(path.join(ROOT, 'examples/shop/*.yaml'));
  return files.flatMap((file) => parseManifests(readFileSync(file, 'utf8')));
}

type Replacements = Readonly<Record<string, string>>;

/**
 * Returns the first code block in a language after a heading of a page in docs/. In YAML, only manifests count.
 *
 * @param replacements the text that a reader would change, such as a URL. Each key must occur in the block.
 */
export function blockOfManual(
  page: string,
  heading: string,
  language: string,
  replacements: Replacements,
): string {
  const text = readFileSync(path.join(ROOT, 'docs', page), 'utf8');
  const start = text.indexOf(`# ${heading}\n`);
  const blocks = [...text.slice(start).matchAll(/^```(\w+)\n([\s\S]*?)^```$/gm)];
  let code = blocks.find(
    ([block, name]) => name === language && (name !== 'yaml' || /^apiVersion:/m.test(block)),
  )?.[2];
  if (start < 0 || code === undefined)
    throw new Error(`docs/${page} has no ${language} block under "${heading}"`);
  for (const [before, after] of Object.entries(replacements)) {
    if (!code.includes(before)) throw new Error(`docs/${page}, "${heading}": the block lacks "${before}"`);
    code = code.replaceAll(before, () => after);
  }
  return code;
}

/** Returns the objects in the first manifest after a heading. */
export function fromManual(page: string, heading: string, replacements: Replacements = {}): Manifest[] {
  return parseManifests(blockOfManual(page, heading, 'yaml', replacements));
}

export interface ServiceOptions {
  /** The port that routes refer to. Default: 80. */
  readonly port?: number;
  readonly appProtocol?: string;
}

/** A Service in the sample's namespace whose endpoint is a loopback port. */
export function service(name: string, endpointPort: number, options: ServiceOptions = {}): Manifest {
  return k8s.serviceAt(`shop/${name}`, endpointPort, { name: 'http', ...options });
}
