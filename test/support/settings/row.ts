/** The form of the table of settings, which the tests in `test/integration/settings` and the manual share. */
import type { FlowRequest } from './flow.js';
import type { Pod } from './pods.js';
import type { Probe } from './probes.js';
import type { Place, Site } from './site.js';
import type { Kind } from './traffic-kinds.js';

interface Observation {
  readonly probe: Probe;
  /** The kinds of traffic to probe. */
  readonly kinds?: readonly Kind[];
  /** Those on which the setting has no effect. The manual lists them. */
  readonly except?: readonly Kind[];
  /** What requests have by default, such as credentials. */
  readonly client?: FlowRequest;
  /** Gives each kind of traffic its own Service port with these pods. */
  readonly pods?: readonly Pod[];
  /** Changes the site, also where it lacks the setting. */
  readonly prepare?: (site: Site) => void;
}

/** A field of a policy, a class parameter or a setting of the Gateway API. It is probed at every place of attachment. */
export interface Row extends Observation {
  /** The value of the field, whose path is the name of the row. A cache policy's begins with `cache:`. */
  readonly value?: unknown;
  /** The value to compare it with. By default, there is no policy. */
  readonly base?: unknown;
  /** Other fields of the same policy. */
  readonly beside?: object;
  /** The class parameters that have the same effect. */
  readonly parameters?: Readonly<Record<string, string>>;
  /** For a setting of the Gateway API. */
  readonly attach?: (site: Site) => void;
  /** By default, all that the policy can target. */
  readonly places?: readonly Place[];
  /** A condition names each stream listener on which the setting has no effect. */
  readonly isReported?: boolean;
  /** Changes the site once it is served. */
  readonly later?: (site: Site) => void;
  /** Two values under which `client` can open every flow, for the edits. With none, the setting is only added. */
  readonly edits?: readonly [unknown, unknown] | readonly [];
  /** Replaces `parameters` in the edits. */
  readonly harmlessParameters?: Readonly<Record<string, string>>;
  /** The nested fields, by their path below this one. */
  readonly details?: Readonly<Record<string, Detail>>;
}

/** A nested field. It shares the attachment of its row, so it is probed at one place, on the traffic that the row affects. */
export interface Detail extends Observation {
  readonly value: unknown;
  /** The value of the row's field that this one is added to, and compared with. By default, the row's own. */
  readonly base?: unknown;
  /** The fields to add it to instead of `base`, if it replaces one of those. */
  readonly rest?: unknown;
}

export type Rows = Readonly<Record<string, Row>>;
