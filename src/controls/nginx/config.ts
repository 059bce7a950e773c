import type { KeyedControl } from '../../shared/ir/access-control.js';
import type { SnippetProgram } from '../../shared/ir/snippet.js';

declare module '../../shared/ir/access-control.js' {
  interface AccessControlTypes {
    snippets: NginxSnippets;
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

/** Removes request headers with an underscore in their name, or applies `proxy_set_header` of the snippets that ran. */
export interface NginxStep extends KeyedControl {
  readonly type: 'underscore-headers' | 'snippet-proxy-headers';
}
