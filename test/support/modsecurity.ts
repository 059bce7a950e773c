import { existsSync } from 'node:fs';

import { DEFAULT_INSPECTOR_OPTIONS } from '../../src/controls/waf/inspector/inspectors.js';
import { loadKoffi } from '../../src/engine/transport/load-koffi.js';
import { describeNeeding } from './prerequisites.js';

export function hasModSecurity(): boolean {
  try {
    loadKoffi().load(DEFAULT_INSPECTOR_OPTIONS.library);
    return existsSync('/usr/share/modsecurity-crs/rules');
  } catch {
    return false;
  }
}

const describeIfInstalled = describeNeeding('libmodsecurity3 and modsecurity-crs', hasModSecurity);

/** Inspectors lower their priority, so beside other tests they get only a small share of the CPU. */
export function describeWithModSecurity(title: string, define: (this: Mocha.Suite) => void): void {
  describeIfInstalled(title, function () {
    this.timeout(300_000);
    define.call(this);
  });
}
