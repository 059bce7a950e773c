import type { GeoContents } from '../../pipeline/exchange/client-address/client-location.js';
import { Topic } from '../../base/threads/message-bus.js';

export const GEO_CONTENTS = new Topic<GeoContents>('GeoIP databases', { keepsLast: true });
