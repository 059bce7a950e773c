import type { TricksterTrafficNode } from '../../graph/policies/trickster-traffic/trickster-traffic-node.js';

/** The part of a policy from which its controls are built. */
export type PolicySettings = Pick<TricksterTrafficNode, 'id' | 'settings'>;
