import type { Block, Location } from '../../../shared/ir/snippet.js';
import type { SelectedServer, SnippetState } from './snippet-state.js';

interface Found {
  readonly block: Block;
  /** An exact or regex match, which no other regex location can replace. */
  readonly isFinal: boolean;
}

/** Selects a location in nginx's order: exact, then the first regex unless the longest prefix has `^~`, then that prefix. */
export function findLocation({ locations, route }: SelectedServer, state: SnippetState): Block {
  return (findAmong(locations, route, state) ?? findAmong(route.locations, route, state))?.block ?? route;
}

function findAmong(locations: readonly Location[], route: Block, state: SnippetState): Found | undefined {
  const { uri } = state;
  const descend = ({ block = route }: Location): Found =>
    findAmong(block.locations, route, state) ?? { block, isFinal: false };
  const exact = locations.find(({ match }) => match.type === 'exact' && match.value === uri);
  if (exact) return { block: descend(exact).block, isFinal: true };
  const prefix = longestPrefix(locations, uri);
  const found = prefix && descend(prefix);
  if (found?.isFinal === true || prefix?.match.type === 'priority-prefix') return found;
  const regex = locations.find(
    ({ match }) => match.type === 'regex' && state.matches(match, match.value, uri),
  );
  return regex ? { block: descend(regex).block, isFinal: true } : found;
}

function longestPrefix(locations: readonly Location[], uri: string): Location | undefined {
  let longest: Location | undefined;
  for (const location of locations) {
    const { type, value } = location.match;
    if (
      type.endsWith('prefix') &&
      uri.startsWith(value) &&
      value.length > (longest?.match.value.length ?? -1)
    )
      longest = location;
  }
  return longest;
}
