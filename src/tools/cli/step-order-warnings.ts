/** Warns where the order of steps gives an authorization service, a backend or a mirror other data than users expect. */
import { withoutSection } from '../../shared/formats/object-keys.js';
import type { FileProblem } from '../../control-plane/files/file-problem.js';
import type { FilesState } from '../../control-plane/files/files-state.js';
import { locate } from '../../control-plane/files/tracked-object.js';
import { variableOfHeader } from '../../control-plane/translation/snippet-headers.js';
import { titleOf } from '../../controls/definitions.js';
import type { AccessControl } from '../../shared/ir/access-control.js';
import {
  type ExternalAuth,
  type HttpFilter,
  modifiedHeaders,
  receivesHeader,
} from '../../shared/ir/http-filter.js';
import type { HttpRule } from '../../shared/ir/http.js';
import { withServerBlocks } from '../../shared/ir/printed-snippets.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import {
  controlsOf,
  isPolicyRewrite,
  isTricksterFilter,
  type RuleControl,
  stepsOf,
} from '../../shared/ir/request-order.js';
import { someField } from '../../shared/util/some-field.js';
import { routeId } from '../../operations/diagnostics/object-ids.js';
import { isSeenBy, pathsOf } from '../../shared/ir/merge-guards.js';
import { type ControlOf, type Finding, note, orderNotes, warning } from './order-notes.js';

/** Narrower than `isCredentialName`, because a warning fails `--strict`. */
const CREDENTIAL_NAME = /^(authorization|cookie)$|(token|api-?key|secret)$/;
const PROXY_HEADERS = 'snippet-proxy-headers';
const URL_BEFORE_SERVICE: Finding = [
  'note',
  "rewrites the URL before ExternalAuth. This can open access if the service decides by the client's URL: rewrite it in a filter after ExternalAuth in that case",
];

const GRPC_WEB_SKIPPED: Finding = [
  'note',
  'does not translate gRPC-Web, because a backend does not speak HTTP/2: if it is a gRPC server, set appProtocol: kubernetes.io/h2c on its Service port',
];

export interface OrderWarning {
  /** The object. */
  readonly id: string;
  readonly field: string;
  readonly message: string;
  readonly severity: Finding[0];
}

export function stepOrderWarnings(
  { objects }: FilesState,
  configuration: ProxyConfiguration,
): readonly FileProblem[] {
  return orderWarningsOf(configuration).flatMap(({ id, field: path, message, severity }) => {
    const tracked = objects.get(id);
    if (!tracked) return [];
    return { severity, ...locate(tracked, path), path, message };
  });
}

export function orderWarningsOf(configuration: ProxyConfiguration): readonly OrderWarning[] {
  const controls = new Map(configuration.accessControls.map((control) => [control.key, control]));
  const controlOf: ControlOf = (key) => controls.get(key);
  const warnings = new Map<string, OrderWarning>();
  const warn = (id: string, ofRoute: string, message: string, severity: Finding[0] = 'warning'): void => {
    const field = id.startsWith('Ingress/') ? 'spec' : ofRoute;
    warnings.set([id, field, message].join(), { id, field, message, severity });
  };
  for (const { key, rules } of configuration.routes)
    for (const rule of rules) {
      for (const message of [
        ...listedTwice(rule, controlOf),
        ...unverifiedIdentities(rule, controlOf),
        ...refusedPreflights(rule, controlOf),
      ])
        warn(routeId(key), `spec.rules[${rule.index}]`, message);
      for (const [severity, message] of [
        ...editsBeforeGuards(rule, controlOf),
        ...orderNotes(rule, controlOf),
        ...(rule.skipsGrpcWeb ? [GRPC_WEB_SKIPPED] : []),
      ])
        warn(routeId(key), `spec.rules[${rule.index}]`, message, severity);
    }
  for (const id of listenerSetsBeforeFilters(configuration))
    warn(
      id,
      'spec.listeners',
      "has filters that run before the Gateway's TricksterFilters, so their service also gets what those delete, such as a key. Move ExternalAuth to the rules of the routes",
    );
  return [...warnings.values()];
}

function listedTwice(rule: HttpRule, controlOf: ControlOf): readonly string[] {
  return controlsOf(stepsOf(rule)).flatMap((step) => {
    const control = step.isListedBeforeAuth === true ? controlOf(step.key) : undefined;
    return control
      ? `lists ${titleOf(control)} before ExternalAuth, but a policy names it too, so ExternalAuth first checks the request without its edits. Attach it only once`
      : [];
  });
}

/** A preflight request carries no credentials (Fetch §4.8), and only the CORS filter of the rule precedes the rule's logins. */
function refusedPreflights(rule: HttpRule, controlOf: ControlOf): readonly string[] {
  const hasCors = ({ filters }: Pick<HttpRule, 'filters'>): boolean =>
    filters.some(({ type }) => type === 'cors');
  if (hasCors(rule) || !rule.backends.some(hasCors)) return [];
  const logins = stepsOf(rule).flatMap((step) => {
    if (step.type === 'external-auth') return 'ExternalAuth';
    const control = step.type === 'control' ? controlOf(step.key) : undefined;
    return control?.type === 'authentication' && control.observeOnly !== true ? titleOf(control) : [];
  });
  return logins.map(
    (login) =>
      `runs ${login} before the CORS filter of a backendRef, so it can refuse preflight requests, which have no credentials. Move the CORS filter to the rule`,
  );
}

/** Filters that change what a later guard reads. Their author has listed them so, and only a changed credential is a warning. */
function editsBeforeGuards(rule: HttpRule, controlOf: ControlOf): readonly Finding[] {
  return pathsOf(rule).flatMap((path) =>
    path.flatMap((guard, position) =>
      path.slice(0, position).flatMap((step): readonly Finding[] => {
        if (guard.type === 'external-auth')
          return step.type === 'control' && isPolicyRewrite(step) && step.owner === 'operator'
            ? rewriteBefore(step, guard, controlOf)
            : beforeService(step, guard, controlOf);
        const filter = listedFilter(guard, controlOf);
        return filter && step.type === 'rewrite' && step.path
          ? note(
              `rewrites the path before ${titleOf(filter)}. This can open access if the filter checks the client's path: list it first in that case`,
            )
          : [];
      }),
    ),
  );
}

/** The request rewriter of a class, which has no phase and precedes the filters of the rule. */
function rewriteBefore(
  { key }: RuleControl,
  service: ExternalAuth,
  controlOf: ControlOf,
): readonly Finding[] {
  const control = controlOf(key);
  const instructions = control?.type === 'rewriter' ? control.instructions : [];
  const names = instructions.flatMap(([what, how = '', name = '']) =>
    what === 'header' && /^(set|expand|append)$/.test(how) ? name.toLowerCase() : [],
  );
  return [
    ...names
      .filter((name) => CREDENTIAL_NAME.test(name) && receivesHeader(service, name))
      .map((name): Finding => [
        'warning',
        `has a request rewriter that sets ${name} before ExternalAuth, so the service does not check the client's credentials. This can open access. Set it in a filter after ExternalAuth`,
      ]),
    ...(instructions.some(([what = '']) => /^(path|params?)$/.test(what)) ? [URL_BEFORE_SERVICE] : []),
  ];
}

function beforeService(
  step: RuleControl | HttpFilter,
  service: ExternalAuth,
  controlOf: ControlOf,
): readonly Finding[] {
  const filter = listedFilter(step, controlOf);
  if (filter)
    return note(
      `runs ${titleOf(filter)} before ExternalAuth. This can open access: its own responses need no login, and the service checks its edits. Unless that is intended, list ExternalAuth first`,
    );
  if (!isSeenBy(service, step)) return [];
  if (step.type !== 'request-headers') return [URL_BEFORE_SERVICE];
  const names = modifiedHeaders(step).filter((name) => name === 'host' || receivesHeader(service, name));
  const changes = `changes ${names.join(', ')} before ExternalAuth`;
  return names.some((name) => CREDENTIAL_NAME.test(name))
    ? warning(
        `${changes}, so the service does not check the client's credentials. This can open access, or deny every user. List ExternalAuth first`,
      )
    : note(
        `${changes}. This can open access if the service expects the client's value: list ExternalAuth first in that case`,
      );
}

/** Undefined unless the step is an ExtensionRef whose filter has `onRequest`. */
function listedFilter(step: RuleControl | HttpFilter, controlOf: ControlOf): AccessControl | undefined {
  const control = step.type === 'control' && step.isListed === true ? controlOf(step.key) : undefined;
  return control?.type === 'filter' && control.hooks.includes('onRequest') ? control : undefined;
}

function unverifiedIdentities(rule: HttpRule, controlOf: ControlOf): readonly string[] {
  const steps = stepsOf(rule);
  const messages: string[] = [];
  const ofRule = rule.filters.filter(setsIdentity);
  const hasMirror =
    rule.filters.some(({ type }) => type === 'mirror') ||
    controlsOf(steps).some(({ key }) => controlOf(key)?.type === 'request-copies');
  const ofBackends = rule.backends.flatMap(({ filters }) => filters.filter(setsIdentity));
  if (hasMirror && ofBackends.some(({ protocol }) => protocol === 'grpc'))
    messages.push(
      "mirrors requests before the gRPC ExternalAuth of a backendRef, so the mirror gets the client's own identity headers. Move ExternalAuth to the rule",
    );
  const isLate = controlsOf(steps).some(({ key, phase }) => key === PROXY_HEADERS && phase === 'Late');
  const names = [...(isLate ? [] : ofRule), ...ofBackends].flatMap((one) => one.allowedResponseHeaders);
  const snippets = names.length === 0 ? [] : snippetsOf(rule, controlOf);
  for (const name of names) {
    const variable = variableOfHeader(name);
    if (someField(snippets, (field, value) => field === 'variable' && value === variable))
      messages.push(
        `has a snippet that reads $${variable} before ExternalAuth sets ${name}, so it does not get the service's value. Have the backend read ${name} itself`,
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
          .map(withoutSection)
      : [],
  );
}

function snippetsOf({ accessControls = [] }: HttpRule, controlOf: ControlOf): readonly AccessControl[] {
  return accessControls.flatMap((key) => {
    const control = controlOf(key);
    return control?.type === 'snippets' ? withServerBlocks(control, controlOf) : [];
  });
}

/** A gRPC service may set any header. */
function setsIdentity(filter: HttpFilter): filter is ExternalAuth {
  return (
    filter.type === 'external-auth' &&
    (filter.protocol === 'grpc' || filter.allowedResponseHeaders.length > 0)
  );
}
