/** What the source of a TricksterFilter shows about its caching. Only a warning depends on it, so reading the text is enough. */
import type { AccessControl } from '../../shared/ir/access-control.js';

const COMMENT = /(?<!\S)(?:\/\/.*|\/\*[^]*?(?:\*\/|$))/g;
const SETS_TTL = /\bsetTtl\b(?!\(0\))/;
const SETS_HEADER =
  /\.(?:set|append)\(['"`](?:(?:cdn-)?cache-control|expires)['"`],(?!['"`](?:private|no-store|no-cache))/i;
/** A test for one cookie does not count, because it misses the session cookie that its author did not know of. */
const BYPASSES_COOKIES =
  /(?:if\(|\|\|)[\w.]{1,64}\.(?:has|get)\(['"`]cookie['"`]\)(?:\|\|[^;{]{1,512})?\)\{?(?:return )?[\w.]{1,64}\.bypass\(\)/i;

interface FilterCaching {
  readonly setsLifetime: boolean;
  readonly bypassesCookies: boolean;
}

const known = new WeakMap<AccessControl, FilterCaching>();

export function cachingOf(filter: Extract<AccessControl, { type: 'filter' }>): FilterCaching {
  let caching = known.get(filter);
  if (!caching) {
    const code = filter.code
      .replace(COMMENT, '')
      .replace(/\s+/g, ' ')
      .replace(/ \B|\B /g, '');
    caching = {
      setsLifetime:
        filter.hooks.includes('onBackendResponse') && (SETS_TTL.test(code) || SETS_HEADER.test(code)),
      bypassesCookies: filter.hooks.includes('onRequest') && BYPASSES_COOKIES.test(code),
    };
    known.set(filter, caching);
  }
  return caching;
}
