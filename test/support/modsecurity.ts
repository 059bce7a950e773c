import { existsSync } from 'node:fs';

import { DEFAULT_INSPECTOR_OPTIONS } from '../../src/controls/waf/inspector/inspectors.js';
import { loadKoffi } from '../../src/engine/transport/load-koffi.js';

export function hasModSecurity(): boolean {
  try {
    loadKoffi().load(DEFAULT_INSPECTOR_OPTIONS.library);
    return existsSync('/usr/share/modsecurity-crs/rules');
  } catch {
    return false;
  }
}

/** A suite that requires ModSecurity. Without it the suite is skipped with a notice, except in CI, which must have it. */
export function describeWithModSecurity(title: string, suite: (this: Mocha.Suite) => void): void {
  if (hasModSecurity()) describe(title, suite);
  else if (process.env['CI'] === 'true')
    throw new Error('libmodsecurity3 and modsecurity-crs are not installed');
  else
    process.stdout.write(
      `  not run, since libmodsecurity3 and modsecurity-crs are not installed: ${title}\n`,
    );
}
