import { collect } from '../../shared/util/collections/collections.js';
import { perObject } from '../../shared/util/lazy.js';
import type { Graph, ResolvedListener } from './graph.js';

/** One list for each graph, so that its consumers also share its difference from the previous one. */
export const allListeners = perObject(
  ({ gateways, listenerSets }: Pick<Graph, 'gateways' | 'listenerSets'>): readonly ResolvedListener[] =>
    collect([...gateways, ...listenerSets], ({ listeners }) => listeners),
);
