/**
 * The controls as `explain` runs them. A control that decides from the request alone is the one that workers run. One
 * that needs a service, counters or a sandbox is assumed to let the request pass, and is reported as unchecked.
 */
import type {
  CompiledControl,
  ControlServices,
  ControlStep,
  PlainControl,
} from '../engine/pipeline/access/compiled-control.js';
import { CONTINUE } from '../engine/pipeline/exchange/steps/step-outcome.js';
import { assumePassed, isClientKnown } from '../engine/runtime/dry-run/dry-run-exchange.js';
import type { DryRunControls, DryRunServices } from '../engine/runtime/dry-run/dry-run-slots.js';
import { SnippetRun } from '../engine/scripting/snippets/snippet-state.js';
import type { AccessControl, AccessControlTypes } from '../shared/ir/access-control.js';
import { isDetecting } from '../shared/ir/denials.js';
import { dryRunAuthentication } from './authentication/dry-run.js';
import { bodyLimitStep } from './body-limit/step.js';
import { directResponseStep } from './direct-response/step.js';
import { errorPagesStep } from './error-pages/step.js';
import { headersFilteredBy } from './filter/config.js';
import { geoipStep } from './geoip/step.js';
import { headerAclStep } from './header-acl/step.js';
import { closureOf } from './ip-acl/config.js';
import { ipAclStep } from './ip-acl/step.js';
import { decidesByAddress } from './nginx/decides-by-address.js';
import {
  rewriteTargetStep,
  serverSnippetStep,
  snippetBackendStep,
  snippetProxyHeadersStep,
  snippetsStep,
  underscoreHeadersStep,
} from './nginx/step.js';
import { requestRewriterStep } from './request-rewriter/step.js';
import { requestRuleStep } from './request-rule/step.js';

type Compile<C> = (control: C, services: DryRunServices) => CompiledControl;

const INERT: CompiledControl = { admit: () => CONTINUE };

/** This does not compile if a configuration type has no row. */
const CONTROLS: { readonly [T in AccessControl['type']]: Compile<PlainControl<AccessControlTypes[T]>> } = {
  authentication: dryRunAuthentication,
  'body-limit': asInWorkers(bodyLimitStep),
  'error-pages': asInWorkers(errorPagesStep),
  filter: (control) => ({
    ...(control.hooks.includes('onRequest')
      ? unchecked(control.key.replace('filter/', 'TricksterFilter '))
      : INERT),
    editedHeaders: headersFilteredBy(control),
  }),
  'fixed-answer': asInWorkers(directResponseStep),
  geoip: (control, services) =>
    byAddress(asInWorkers(geoipStep)(control, services), 'GeoIP', isDetecting(control)),
  'header-acl': asInWorkers(headerAclStep),
  'identity-removal': () => INERT,
  'ip-acl': (control, services) => {
    const guard = asInWorkers(ipAclStep)(control, services);
    return closureOf(control) ? guard : byAddress(guard, 'IP ACL', isDetecting(control));
  },
  'rate-limit': (control) => (isDetecting(control) ? INERT : unchecked('rate limit')),
  'request-copies': () => INERT,
  'request-rule': asInWorkers(requestRuleStep),
  'response-rate': () => INERT,
  'response-rewriter': () => INERT,
  rewriter: asInWorkers(requestRewriterStep),
  'rewrite-target': asInWorkers(rewriteTargetStep),
  'server-snippet': asInWorkers(serverSnippetStep),
  'snippet-auth': ({ snippets }) => ({
    admit: (exchange) => {
      if (SnippetRun.of(exchange).selected.get(snippets)?.settings.authRequest)
        assumePassed(exchange, 'auth_request of a snippet');
      return CONTINUE;
    },
  }),
  'snippet-backend': asInWorkers(snippetBackendStep),
  'snippet-proxy-headers': asInWorkers(snippetProxyHeadersStep),
  snippets: dryRunSnippets,
  'underscore-headers': asInWorkers(underscoreHeadersStep),
  waf: (control) => (control.mode === 'detect' ? INERT : unchecked('web application firewall')),
};

export const DRY_RUN_CONTROLS: DryRunControls = (control, services) =>
  // The row of a type takes the controls of that type.
  (CONTROLS[control.type] as Compile<PlainControl>)(control, services);

function asInWorkers<C extends AccessControl>(step: ControlStep<C>): Compile<PlainControl<C>> {
  const none = new SharedArrayBuffer(0);
  // Until a backend is called, these controls use no other service, and no shared memory.
  return (control, services) =>
    step.compile(control, services as DryRunServices & ControlServices, none, none);
}

/** Without the client's address, snippets run with a placeholder. */
function dryRunSnippets(
  control: PlainControl<AccessControlTypes['snippets']>,
  services: DryRunServices,
): CompiledControl {
  const compiled = asInWorkers(snippetsStep)(control, services);
  const { program } = control;
  const servers = program.servers.map(({ shared }) => services.configOf(shared ?? ''));
  if (!decidesByAddress([program, servers])) return compiled;
  return {
    admit: (exchange) => {
      if (!isClientKnown(exchange))
        assumePassed(exchange, 'address check of a snippet (needs the client IP)');
      return compiled.admit(exchange);
    },
  };
}

function unchecked(title: string): CompiledControl {
  return {
    admit: (exchange) => {
      assumePassed(exchange, title);
      return CONTINUE;
    },
  };
}

function byAddress(guard: CompiledControl, title: string, isDetector: boolean): CompiledControl {
  const unknown = isDetector ? INERT : unchecked(`${title} (needs the client IP)`);
  return { admit: (exchange) => (isClientKnown(exchange) ? guard : unknown).admit(exchange) };
}
