/** Warns where the order of steps gives an authorization service, a backend or a mirror other data than users expect. */
import { type FileProblem, problemNameOf } from '../../control-plane/files/file-problem.js';
import type { FilesState } from '../../control-plane/files/files-state.js';
import { lineOf } from '../../control-plane/files/tracked-object.js';
import { titleOf } from '../../controls/definitions.js';
import type { AccessControl } from '../../shared/ir/access-control.js';
import type { ExternalAuth, HttpFilter } from '../../shared/ir/http-filter.js';
import type { HttpRule } from '../../shared/ir/http.js';
import { withServerBlocks } from '../../shared/ir/printed-snippets.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import {
  controlsOf,
  editsMissedByAuth,
  isTricksterFilter,
  type RuleControl,
  stepsOf,
} from '../../shared/ir/request-order.js';
import { someField } from '../../shared/util/some-field.js';
import { routeId } from '../diagnostics/object-ids.js';

type ControlOf = (key: string) => AccessControl | undefined;

const PROXY_HEADERS = 'snippet-proxy-headers';

export function stepOrderWarnings(
  { objects }: FilesState,
  configuration: ProxyConfiguration,
): readonly FileProblem[] {
  const controls = new Map(configuration.accessControls.map((control) => [control.key, control]));
  const controlOf: ControlOf = (key) => controls.get(key);
  const warnings = new Map<string, FileProblem>();
  const warn = (id: string, field: string, message: string): void => {
    const tracked = objects.get(id);
    if (!tracked) return;
    const { found, object } = tracked;
    const path = object.kind === 'Ingress' ? 'spec' : field;
    const location = { file: found.file, line: lineOf(found, path), object: problemNameOf(object), path };
    warnings.set([id, path, message].join(), { severity: 'warning', ...location, message });
  };
  for (const { key, rules } of configuration.routes)
    for (const rule of rules)
      for (const message of [...missedEdits(rule, controlOf), ...unverifiedIdentities(rule, controlOf)])
        warn(routeId(key), `spec.rules[${rule.index}]`, message);
  for (const id of listenerSetsBeforeFilters(configuration))
    warn(
      id,
      'spec.listeners',
      "has filters that run before the Gateway's TricksterFilters, so their service also gets what those delete, such as a key. Move ExternalAuth to the rules of the routes",
    );
  return [...warnings.values()];
}

function missedEdits(rule: HttpRule, controlOf: ControlOf): readonly string[] {
  return editsMissedByAuth(stepsOf(rule)).flatMap((step) => {
    const control = controlOf(step.key);
    if (!control || !editsRequests(step, rule, controlOf)) return [];
    return isTricksterFilter(step)
      ? `lists ${titleOf(control)} before ExternalAuth, but a policy names it too, so ExternalAuth does not see its edits. Attach it only once`
      : `runs the ${titleOf(control)} after ExternalAuth, because it waits for a TricksterFilter. ExternalAuth does not see its edits, and they override the service's headers. Make them in the rule's filters instead, before or after ExternalAuth`;
  });
}

function editsRequests({ key }: RuleControl, rule: HttpRule, controlOf: ControlOf): boolean {
  if (key !== PROXY_HEADERS) return controlOf(key)?.type !== 'snippet-backend';
  return someField(snippetsOf(rule, controlOf), isProxyHeaders);
}

function unverifiedIdentities(rule: HttpRule, controlOf: ControlOf): readonly string[] {
  const steps = stepsOf(rule);
  const messages: string[] = [];
  const ofRule = rule.filters.filter(setsIdentity);
  const hasMirror =
    rule.filters.some(({ type }) => type === 'mirror') ||
    controlsOf(steps).some(({ key }) => controlOf(key)?.type === 'request-copies');
  const ofBackends = rule.backends.flatMap(({ filters }) => filters.filter(setsIdentity));
  if (hasMirror && ofBackends.length > 0)
    messages.push(
      "mirrors requests before the ExternalAuth of a backendRef, so the mirror gets the client's own identity headers. Move ExternalAuth to the rule",
    );
  const isLate = editsMissedByAuth(steps).some(({ key }) => key === PROXY_HEADERS);
  const names = [...(isLate ? [] : ofRule), ...ofBackends].flatMap((one) => one.allowedResponseHeaders);
  const snippets = names.length === 0 ? [] : snippetsOf(rule, controlOf);
  for (const name of names) {
    const variable = `http_${name.toLowerCase().replaceAll('-', '_')}`;
    if (someField(snippets, (field, value) => field === 'variable' && value === variable))
      messages.push(
        `has a snippet that reads $${variable} before ExternalAuth sets ${name}, so it gets the client's value. Have the backend read ${name} itself`,
      );
  }
  return messages;
}

function listenerSetsBeforeFilters({ virtualHosts, routes }: ProxyConfiguration): readonly string[] {
  const isOfGateway = (step: RuleControl): boolean => isTricksterFilter(step) && step.owner === 'gateway';
  const filtered = new Set(
    routes
      .filter(({ rules }) => rules.some((rule) => controlsOf(stepsOf(rule)).some(isOfGateway)))
      .map(({ key }) => key),
  );
  return [...virtualHosts].flatMap(({ listenerFilters, routes: keys }) =>
    listenerFilters?.filters.some(({ type }) => type === 'external-auth') === true &&
    keys.some((key) => filtered.has(key))
      ? listenerFilters.listener
          .split(',')
          .filter((key) => key.startsWith('ListenerSet/'))
          .map((key) => key.slice(0, key.lastIndexOf('/')))
      : [],
  );
}

function snippetsOf({ accessControls = [] }: HttpRule, controlOf: ControlOf): readonly AccessControl[] {
  return accessControls.flatMap((key) => {
    const control = controlOf(key);
    return control?.type === 'snippets' ? withServerBlocks(control, controlOf) : [];
  });
}

function isProxyHeaders(field: string, value: unknown): boolean {
  return field === 'proxyHeaders' && Array.isArray(value) && value.length > 0;
}

/** A gRPC service may set any header. */
function setsIdentity(filter: HttpFilter): filter is ExternalAuth {
  return (
    filter.type === 'external-auth' &&
    (filter.protocol === 'grpc' || filter.allowedResponseHeaders.length > 0)
  );
}
