import type { Condition } from '../../apis/meta.js';
import { condition } from './condition.js';

/** Present on GatewayClasses and Gateways only while it is false. */
export const SOURCES_CONDITION = 'SourcesCurrent';

export const sourcesNotCurrent = (reason: 'Stale' | 'Unreadable', message: string): Condition =>
  condition(SOURCES_CONDITION, 'False', reason, message);
