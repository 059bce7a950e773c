/** The manual's table of what applies where. `test/integration/settings/enforced.test.ts` checks each of its cells. */
import { type Setting, SETTINGS } from '../../test/support/settings/settings.js';
import type { Kind } from '../../test/support/settings/traffic-kinds.js';

const COLUMNS: Readonly<Record<string, readonly Kind[]>> = {
  HTTP: ['http1', 'http2', 'http3', 'ingress'],
  WebSocket: ['websocket', 'websocket2'],
  gRPC: ['grpc'],
  FastCGI: ['fastcgi'],
  TCP: ['tcp'],
  'TLS, passed through': ['passthrough'],
  'TLS, terminated': ['terminated'],
  UDP: ['udp'],
};

export const SETTINGS_HEAD: readonly string[] = ['Settings', ...Object.keys(COLUMNS)];

/** Settings that apply to the same traffic share a row. A nested field is listed only if it has an exception of its own. */
export function settingsRows(): readonly (readonly string[])[] {
  const rows = SETTINGS.filter(({ name, field, except }) => name === field || except.length > 0).map(
    (setting) => ({
      title: titleOf(setting),
      cells: Object.values(COLUMNS).map((kinds) => cellOf(setting, kinds)),
    }),
  );
  return [...Map.groupBy(rows, ({ cells }) => cells.join()).values()].map((alike) => [
    alike.map(({ title }) => title).join(', '),
    ...(alike[0]?.cells ?? []),
  ]);
}

function titleOf({ name, attach, value }: Setting): string {
  if (attach) return name.replace(/ (\S+)$/, ' `$1`');
  if (value === undefined) return `class parameter \`${name}\``;
  return name.startsWith('cache:') ? `cache policy \`${name.replace('cache:', '')}\`` : `\`${name}\``;
}

function cellOf({ name, kinds, except }: Setting, column: readonly Kind[]): string {
  const probed = column.filter((kind) => kinds.includes(kind));
  const [verdict = '–', other] = new Set(probed.map((kind) => (except.includes(kind) ? 'no' : 'yes')));
  if (other !== undefined)
    throw new Error(`${name} differs among ${column.join(', ')}, which share a column`);
  return verdict;
}
