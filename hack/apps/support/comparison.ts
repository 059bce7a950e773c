/** Compares what users get through a recipe with what they get from the application itself. */
import assert from 'node:assert/strict';

import type { TestRun } from './test-run.js';
import { type Header, type Page, type Site, Visitor } from './visitor.js';

/** Tasks run in order. Each rejects if it fails, and returns what its user sees. */
export type Tasks<Context> = Readonly<Record<string, (context: Context) => Promise<unknown>>>;

export type Repetition<Context> = (recipe: string, context: Context) => Promise<void>;

/** Runs the tasks directly, and returns a function that repeats them through a recipe. */
export async function recordTasks<Context>(
  run: TestRun,
  tasks: Tasks<Context>,
  direct: Context,
): Promise<Repetition<Context>> {
  const expected = new Map<string, unknown>();
  for (const [title, task] of Object.entries(tasks))
    await run.check(`direct: ${title}`, async () => expected.set(title, await task(direct)));
  return async (recipe, context) => {
    for (const [title, task] of Object.entries(tasks))
      await run.check(`${recipe}: ${title}`, async () => {
        assert.deepEqual(await task(context), expected.get(title));
      });
  };
}

export interface Separation {
  readonly path: string;
  /** The application must respond to Alice differently than to a stranger. */
  readonly alice: Header;
  readonly bob: Header;
  /** The part of a response that depends on the user. Default: the whole body. */
  readonly shows?: RegExp;
}

/** The header as usual, absent, empty, repeated and split. */
function clientsOf({ alice, bob }: Separation): readonly (readonly Header[])[] {
  const [name, value] = alice;
  const lines = (...values: readonly string[]): Header[] => values.map((one) => [name, one]);
  const split =
    name === 'cookie'
      ? [
          lines('_ga=1', ...value.split('; ')),
          lines(`_ga=1; ${value}; CookieConsent=1`),
          lines(value.replace(/=[^;]*/g, '=')),
        ]
      : [lines(value.slice(0, 2), value.slice(2))];
  return [
    [alice],
    [bob],
    [],
    lines(''),
    lines('', value),
    lines(value, ''),
    [alice, alice],
    [alice, bob],
    ...split,
  ];
}

let urls = 0;

/** Each client is the first at a new URL once, and also follows the others. Then all request one URL at once. */
export async function assertSeparate(direct: Required<Site>, separation: Separation): Promise<void> {
  const { path, shows = /[^]*/ } = separation;
  const newUrl = (): string => `${path}${path.includes('?') ? '&' : '?'}n=${urls++}`;
  const viewOf = ({ status, text }: Page): string => `${status} ${shows.exec(text)?.[0] ?? ''}`;
  const clients: { readonly headers: readonly Header[]; readonly views: readonly string[] }[] = [];
  for (const headers of clientsOf(separation)) {
    // Apache joins cookie lines with a comma, but FastCGI gets them with a semicolon. Either result is the client's own.
    const joined: Header = ['cookie', headers.map(([, value]) => value).join('; ')];
    const forms = headers[1]?.[0] === 'cookie' ? [headers, [joined]] : [headers];
    const pages = await Promise.all(forms.map((form) => new Visitor(direct).send('GET', newUrl(), form)));
    clients.push({ headers, views: pages.map(viewOf) });
  }
  const usual = clients.slice(0, 3).reverse();
  assert.notDeepEqual(usual[0]?.views, usual[2]?.views, `Alice is a stranger at ${path}`);
  const compare = async ({ headers, views }: (typeof clients)[number], url: string): Promise<void> => {
    const seen = viewOf(await new Visitor({ origin: direct.origin }).send('GET', url, headers));
    assert.ok(
      views.includes(seen),
      `${url} with ${JSON.stringify(headers)}: "${seen}", directly "${views.join()}"`,
    );
  };
  for (const first of clients) {
    const url = newUrl();
    for (const client of [first, ...usual, first]) await compare(client, url);
  }
  for (const together of [clients, usual]) {
    const url = newUrl();
    await Promise.all(together.map((client) => compare(client, url)));
  }
}
