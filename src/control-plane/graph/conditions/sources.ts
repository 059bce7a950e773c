import type { Condition } from '../../apis/meta.js';
import { reporting } from './condition.js';

/** Present on GatewayClasses and Gateways only while it is false. */
export const SOURCES_CONDITION = 'SourcesCurrent';

export const sourcesNotCurrent = (reason: 'Stale' | 'Unreadable', message: string): Condition =>
  reporting(SOURCES_CONDITION, 'False', reason, message);
