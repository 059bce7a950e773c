/** `proxy_pass` to a backend other than that of the rule. The request takes the pipeline's usual way to it. */
import type { ProxyPass } from '../../../shared/ir/snippet.js';
import type { ControlServices } from '../../pipeline/access/compiled-control.js';
import { partsOf } from '../../pipeline/exchange/steps/request-edits.js';
import { CONTINUE, RESPONDED, type StepOutcome } from '../../pipeline/exchange/steps/step-outcome.js';
import type { UpstreamTarget } from '../../pipeline/exchange/backend/upstream.js';
import type { SnippetExchange } from '../../pipeline/exchange/exchange.js';
import { setAuthority, setProxyHeaders } from './header-edits.js';
import { failingClosed, hasLeftLocation } from './snippet-control.js';
import { type RequestTarget, type Selection, SnippetRun, type SnippetState } from './snippet-state.js';
import type { NginxCalls } from '../../../shared/ir/snippet-controls.js';
import { encodePath, decodeEscapes, isUnsafeRewrite, toTargetText, decodeUri } from './uri-text.js';
import { findLocation } from './find-location.js';
import { OTHER_BACKEND } from '../../pipeline/exchange/steps/step-slots.js';

export class ProxyPassControl {
  readonly #control: NginxCalls<string>;
  readonly #services: ControlServices;

  constructor(control: NginxCalls<string>, services: ControlServices) {
    this.#control = control;
    this.#services = services;
  }

  admit(exchange: SnippetExchange): StepOutcome {
    const selection = SnippetRun.of(exchange).selected.get(this.#control.snippets);
    const pass = selection?.settings.proxyPass;
    // The Gateway's policy runs first, and the owner of a route must not take over its locations.
    if (!pass || OTHER_BACKEND.get(exchange)) return CONTINUE;
    const upstream = upstreamOf(pass, this.#control, this.#services);
    if (!upstream) {
      exchange.refuse('snippet-failed', `the backend ${pass.origin} of a snippet cannot be used`, {
        status: 503,
        fix: 'Correct proxy_pass. The status of the policy or Ingress has details.',
      });
      return RESPONDED;
    }
    const step = { run: () => failingClosed(exchange, () => address(pass, selection)) };
    OTHER_BACKEND.set(exchange, {
      weight: 1,
      upstream,
      refusal: undefined,
      policy: undefined,
      requestSteps: [step],
      responseSteps: [],
    });
    return CONTINUE;
  }
}

/** Runs after every step of the rule, and maps the URL that they have produced. */
function address(pass: ProxyPass, selection: Selection): StepOutcome {
  const { state, settings } = selection;
  const { exchange } = state;
  const target = followRequest(selection);
  const path = passedTarget(withRequestUri(pass, target, selection), target, state);
  if (path === undefined) {
    exchange.refuse('ambiguous-path', 'the path leaves the directory of proxy_pass');
    return RESPONDED;
  }
  const authority = passedAuthority(pass, selection);
  exchange.request.path = path;
  setProxyHeaders(exchange.request, settings.proxyHeaders ?? [], state);
  if (authority !== undefined) setAuthority(exchange.request, authority);
  return CONTINUE;
}

/** Returns the current target, and updates the variables that describe it. */
function followRequest(selection: Selection): RequestTarget {
  const { state, server, target } = selection;
  const { path: text } = state.exchange.request;
  const [path, query] = partsOf(text);
  const [selectedPath] = partsOf(target.text);
  const selections = [...state.run.selected.values()];
  // The rewrite of another policy's snippet is meant for the rule's backends.
  const isForeign = selections.slice(selections.indexOf(selection) + 1).some((one) => one.target.isRewritten);
  const isMoved = path !== selectedPath && !isForeign && !hasLeftLocation(selection);
  state.uri = isMoved ? decodeUri(path) : target.uri;
  state.args = query.slice(1);
  // Sets the captures of the location again.
  if (isMoved && !target.isRewritten) findLocation(server, state);
  return { ...target, uri: state.uri, args: state.args, text: (isMoved ? path : selectedPath) + query };
}

/** `$request_uri` ignores the snippet's own rewrites, as in nginx, but must not undo the changes of other steps. */
function withRequestUri(pass: ProxyPass, { text }: RequestTarget, { state }: Selection): ProxyPass {
  if (!pass.target) return pass;
  const { originalPath } = state.exchange;
  const received = partsOf(originalPath);
  const own = [state.ownPath, state.ownQuery];
  const uri = partsOf(text)
    .map((part, index) => (part === own[index] ? received[index] : part))
    .join('');
  const target = pass.target.map((part) =>
    typeof part !== 'string' && part.variable === 'request_uri' ? uri : part,
  );
  return { ...pass, target };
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
  return path.startsWith('/') && !isUnsafeRewrite(decodeEscapes(path), uri)
    ? toTargetText(passed)
    : undefined;
}
