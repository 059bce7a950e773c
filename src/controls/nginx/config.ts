import type { KeyedControl, ServiceAddress, SnippetIdentity } from '../../shared/ir/access-control.js';
import type { ServerBlock, SnippetProgram } from '../../shared/ir/snippet.js';

declare module '../../shared/ir/access-control.js' {
  interface AccessControlTypes {
    'server-snippet': NginxServerSnippet;
    snippets: NginxSnippets;
    'snippet-auth': NginxAuth;
    'snippet-backend': NginxCalls<'snippet-backend'>;
    'snippet-proxy-headers': NginxStep;
    'underscore-headers': NginxStep;
  }
}

/** Runs nginx snippets, before the other access controls of the same policy. */
export interface NginxSnippets extends KeyedControl {
  readonly type: 'snippets';
  readonly program: SnippetProgram;
  /** Set for a rule that redirects to the same URL over HTTPS. Rewrites and access rules apply after the redirect. */
  readonly keepsPath: boolean;
}

/** The server snippets of a host. No rule names this control: the programs of all its Ingresses refer to it. */
export interface NginxServerSnippet extends KeyedControl {
  readonly type: 'server-snippet';
  readonly snippet: ServerBlock;
}

/** Applies `auth_request` or `proxy_pass` of the location that a snippet program has selected. */
export interface NginxCalls<T extends string> extends KeyedControl {
  readonly type: T;
  /** The key of the program's control. */
  readonly snippets: string;
  /** The backends that the policy may use. `proxy_pass` to any other gets 503. */
  readonly backends: readonly { readonly origin: string; readonly service: ServiceAddress }[];
}

export interface NginxAuth extends NginxCalls<'snippet-auth'>, SnippetIdentity {}

/** Removes request headers with an underscore in their name, or applies `proxy_set_header` of the snippets that ran. */
export interface NginxStep extends KeyedControl {
  readonly type: 'underscore-headers' | 'snippet-proxy-headers';
}
