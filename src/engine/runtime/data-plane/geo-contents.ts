import type { GeoContents } from '../../pipeline/exchange/client/client-location.js';
import { Topic } from '../threads/message-bus.js';

export const GEO_CONTENTS = new Topic<GeoContents>('GeoIP databases', { keepsLast: true });
