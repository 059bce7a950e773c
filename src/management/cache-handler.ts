import type { CacheInspector } from '../ir/cache-survey.js';
import { type Handler, json } from './management-server.js';

const USUAL = 10;
const MOST = 1000;

/**
 * `GET /trickster/cache`: what is stored; with `url`, what is known of that address. A survey looks at everything that is stored, and
 * anybody may ask for one: so there is only one at a time.
 */
export function cacheHandler(inspector: CacheInspector): Handler {
  let isSurveying = false;
  return async ({ searchParams }) => {
    const url = searchParams.get('url');
    if (url !== null) {
      return URL.canParse(url)
        ? json(await inspector.inspect(url))
        : { status: 400, body: 'the parameter url must be a whole URL\n' };
    }
    const most = Number(searchParams.get('most') ?? USUAL);
    if (!Number.isInteger(most) || most < 1 || most > MOST)
      return { status: 400, body: `most must be a whole number from 1 to ${String(MOST)}\n` };
    const host = searchParams.get('host');
    if (isSurveying) return { status: 503, body: 'somebody else has just asked, try again in a moment\n' };
    isSurveying = true;
    try {
      return json(await inspector.survey({ most, ...(host !== null && { host: host.toLowerCase() }) }));
    } finally {
      isSurveying = false;
    }
  };
}
