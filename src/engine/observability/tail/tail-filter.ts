import { NetworkTable } from '../../../shared/formats/network/network-table.js';
import type { TailFilter } from '../../../shared/ir/tail.js';
import { hostnameOf } from '../../pipeline/exchange/message/heads.js';
import type { TailSubject } from './tail-subject.js';

type Test = (subject: TailSubject) => boolean;

/** Reads only the fields that the filter names, the cheapest first. */
export function compileTailFilter(filter: TailFilter): Test {
  const { host, routePrefixes, statuses, path, client, user, headers = [], requestId, slowerThanMs } = filter;
  const tests: Test[] = [];
  if (filter.namespace !== undefined) tests.push(({ namespace }) => namespace === filter.namespace);
  if (statuses)
    tests.push(({ countsAs }) => statuses.some(([first, last]) => countsAs >= first && countsAs <= last));
  if (slowerThanMs !== undefined) tests.push(({ durationMs }) => durationMs > slowerThanMs);
  // The key of a TCP, TLS or UDP route has no Gateway after its name.
  if (routePrefixes)
    tests.push(({ route = '' }) => routePrefixes.some((prefix) => `${route}@`.startsWith(prefix)));
  if (host !== undefined) tests.push((subject) => hostnameOf(subject.host) === host);
  if (user !== undefined) tests.push((subject) => subject.user === user);
  if (requestId !== undefined) tests.push((subject) => subject.requestId === requestId);
  if (path !== undefined) tests.push((subject) => subject.path.startsWith(path));
  if (client !== undefined) {
    const network = new NetworkTable([{ network: client, verdict: 1 }]);
    tests.push((subject) => subject.client !== '' && network.find(subject.client) > 0);
  }
  for (const { name, value } of headers) tests.push((subject) => subject.header(name) === value);
  return (subject) => tests.every((passes) => passes(subject));
}
