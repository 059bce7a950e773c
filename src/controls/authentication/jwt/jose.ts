import type * as Jose from 'jose';

import { lazyLibrary } from '../../../shared/util/lazy.js';

export const jose = lazyLibrary<typeof Jose>('jose');
