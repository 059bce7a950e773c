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

export const describeWithModSecurity = describeNeeding('libmodsecurity3 and modsecurity-crs', hasModSecurity);
