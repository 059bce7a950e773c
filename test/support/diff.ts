import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { diffCommand, type DiffOptions } from '../../src/tools/cli/diff-command.js';
import type { Report } from '../../src/tools/cli/validate-command.js';
import type { Diff } from '../../src/tools/diff/finding.js';

export function runDiff(before: string, after: string, options: DiffOptions = {}): Report {
  const directory = mkdtempSync(join(tmpdir(), 'diff-'));
  try {
    writeFileSync(join(directory, 'old.yaml'), before);
    return diffCommand(join(directory, 'old.yaml'), '-', { ...options, standardInput: Buffer.from(after) });
  } finally {
    rmSync(directory, { recursive: true });
  }
}

export function diffOf(before: string, after: string, options: DiffOptions = {}): Diff {
  return JSON.parse(runDiff(before, after, { ...options, output: 'json' }).text) as Diff;
}
