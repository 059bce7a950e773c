import { fieldText } from '../../../shared/formats/http/field-text.js';
import { maskUrl } from '../../../shared/formats/http/mask-url.js';
import { NetworkTable } from '../../../shared/formats/network/network-table.js';
import type { TailFilter } from '../../../shared/ir/tail.js';
import type { ExchangeRecord } from '../../pipeline/exchange/exchange-record.js';
import { hostnameOf } from '../../pipeline/exchange/message/heads.js';
import { requestIdOf } from '../../pipeline/exchange/message/request-id.js';

/** `status` is the one that health counts the request under. */
export type RequestTest = (record: ExchangeRecord, status: number) => boolean;

/** One test for each field that is set. A request must pass all of them. */
export function compileTailFilter(filter: TailFilter): readonly RequestTest[] {
  const { host, routePrefixes, statuses, path, client, user, headers = [], requestId, slowerThanMs } = filter;
  const tests: RequestTest[] = [];
  if (filter.namespace !== undefined) tests.push(({ rule }) => rule?.namespace === filter.namespace);
  if (statuses)
    tests.push((_record, status) => statuses.some(([first, last]) => status >= first && status <= last));
  if (slowerThanMs !== undefined) tests.push(({ startedAt, endedAt }) => endedAt - startedAt > slowerThanMs);
  if (routePrefixes) tests.push(({ rule }) => routePrefixes.some((prefix) => rule?.route.startsWith(prefix)));
  if (host !== undefined) tests.push(({ originalAuthority }) => hostnameOf(originalAuthority) === host);
  if (user !== undefined) tests.push(({ caller }) => fieldText(caller?.user ?? '') === user);
  if (requestId !== undefined) tests.push((record) => fieldText(requestIdOf(record) ?? '') === requestId);
  if (path !== undefined) tests.push(({ originalPath }) => maskUrl(originalPath).startsWith(path));
  if (client !== undefined) {
    const network = new NetworkTable([{ network: client, verdict: 1 }]);
    tests.push((record) => network.find(record.client.address) > 0);
  }
  for (const { name, value } of headers)
    tests.push(({ request }) => fieldText(request.fields.get(name) ?? '') === value);
  return tests;
}
