/** `proxy_pass` to a backend other than that of the rule. The request takes the pipeline's usual way to it. */
import type { ProxyPass } from '../../../shared/ir/snippet.js';
import type { ControlServices } from '../access/compiled-control.js';
import { CONTINUE, RESPONDED, type StepOutcome } from '../exchange/contracts/step-outcome.js';
import type { UpstreamTarget } from '../exchange/contracts/upstream.js';
import type { StepExchange } from '../exchange/exchange.js';
import type { RequestHead } from '../exchange/message/heads.js';
import { setAuthority, setProxyHeaders } from './header-edits.js';
import { failingClosed } from './snippet-control.js';
import { type RequestTarget, type Selection, SnippetRun, type SnippetState } from './snippet-state.js';
import { encodePath, hasDotSegment, toTargetText } from './uri-text.js';
import type { NginxCalls } from '../../../shared/ir/snippet-controls.js';

export class ProxyPassControl {
  readonly #control: NginxCalls<string>;
  readonly #services: ControlServices;

  constructor(control: NginxCalls<string>, services: ControlServices) {
    this.#control = control;
    this.#services = services;
  }

  admit(exchange: StepExchange): StepOutcome {
    const selection = SnippetRun.of(exchange).selected.get(this.#control.snippets);
    const pass = selection?.settings.proxyPass;
    // The Gateway's policy runs first, and the owner of a route must not take over its locations.
    if (!pass || exchange.otherBackend) return CONTINUE;
    return failingClosed(exchange, () => {
      const upstream = upstreamOf(pass, this.#control, this.#services);
      const path = passedTarget(pass, selection.target, selection.state);
      if (path === undefined) exchange.refuse(400, 'the path leaves the directory of proxy_pass');
      else if (!upstream) exchange.refuse(503, `the backend ${pass.origin} of a snippet cannot be used`);
      if (path === undefined || !upstream) return RESPONDED;
      const authority = passedAuthority(pass, selection);
      // The rewrites and header changes of the rule are meant for its own backends, so this step comes after them.
      const address = ({ request }: { readonly request: RequestHead }): StepOutcome => {
        request.path = path;
        setProxyHeaders(request, selection.settings.proxyHeaders ?? [], selection.state);
        if (authority !== undefined) setAuthority(request, authority);
        return CONTINUE;
      };
      exchange.otherBackend = {
        weight: 1,
        upstream,
        refusal: undefined,
        policy: undefined,
        requestSteps: [{ run: address }],
        responseSteps: [],
      };
      return CONTINUE;
    });
  }
}

export function upstreamOf(
  { origin }: ProxyPass,
  { backends }: NginxCalls<string>,
  services: ControlServices,
): UpstreamTarget | undefined {
  const backend = backends.find((one) => one.origin === origin);
  return backend && services.upstream(backend.service.upstream);
}

/** The `Host` header. Undefined keeps the one that the request has. */
export function passedAuthority(
  { origin, setsHost }: ProxyPass,
  { settings, state }: Pick<Selection, 'settings' | 'state'>,
): string | undefined {
  const own = settings.proxyHeaders?.findLast(({ name }) => name === 'host');
  if (own) return state.expand(own.value);
  return setsHost ? new URL(origin).host : undefined;
}

/** The path and query for the backend. Undefined if the new path has a dot segment, as `/files../x` can give it. */
export function passedTarget(
  { prefix, target }: ProxyPass,
  { uri, args, text, isRewritten }: RequestTarget,
  state: SnippetState,
): string | undefined {
  // After `rewrite … break`, nginx ignores the path of the directive.
  if (!target && (!prefix || isRewritten)) return text;
  const query = args === '' ? '' : `?${args}`;
  const passed = target
    ? state.expand(target)
    : `${prefix?.to ?? ''}${encodePath(uri.slice(prefix?.from.length))}${query}`;
  const [path = ''] = passed.split('?', 1);
  const decoded = path.replace(/%2e/gi, '.').replace(/%2f/gi, '/');
  return path.startsWith('/') && !hasDotSegment(decoded) ? toTargetText(passed) : undefined;
}
