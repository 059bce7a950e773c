import type { ServiceAddress } from '../../shared/ir/access-control.js';
import type { Block } from '../../shared/ir/snippet.js';
import type { Addresses, References, SpecChecks } from '../control-definition.js';
import type { RequestPart } from './auth-request/config.js';
import type { Identification } from './config.js';

/** An authentication method: its field below `spec.authentication`, and its keys in the configuration file. */
export interface MethodDefinition<
  Spec = unknown,
  Settings = unknown,
  Method extends Identification = Identification,
  Options = unknown,
> extends SpecChecks<Spec> {
  readonly field: string;
  readonly type: Method['type'];
  resolve(spec: Spec, references: References): Settings;
  build(settings: Settings, context: MethodContext): Method;
  /** The request headers in which it tells the backend who the caller is. */
  identityHeaders(method: Method): readonly string[];
  services?(method: Method): readonly ServiceAddress[];
  readonly config?: {
    /** The value of the authenticator's `provider` key. */
    readonly provider: string;
    files(options: Options): readonly (string | undefined)[];
    /** Throws if the authenticator cannot be used. */
    read(options: Options, readFile: (path: string) => string): Settings;
  };
}

export interface MethodContext extends Addresses {
  /** The key of the control. Upstreams that are not Services are named after it. */
  readonly key: string;
  /** nginx directives for the request to an authentication service. */
  readonly snippet?: Block | undefined;
  /** The headers that the other snippets fill from its `auth_request_set`. */
  readonly snippetHeaders?: readonly string[] | undefined;
}

export const DEFAULT_REALM = 'Restricted';

const PLAIN_PARTS: ReadonlyMap<string, RequestPart['type']> = new Map([
  ['client_ip', 'address'],
  ['host', 'host'],
  ['method', 'method'],
  ['path', 'path'],
]);

/** `client_ip`, `header:X-Tenant`, … */
export function toRequestPart(text: string): RequestPart {
  const plain = PLAIN_PARTS.get(text);
  if (plain) return { type: plain, name: '' };
  const colon = text.indexOf(':');
  const kind = text.slice(0, colon);
  return { type: kind === 'cookie' || kind === 'query' ? kind : 'header', name: text.slice(colon + 1) };
}
