/** Settings and faults of a backend, and the same settings for the gateway and for HAProxy. */
import { policyOf, routeOf, serviceOf } from '../../../test/support/app/endpoint-sites.js';
import * as k8s from '../../../test/support/manifests.js';
import type { Dice } from '../../../test/support/seeded-random.js';
import { type Fault, POD_PORT } from './pod.js';

export const PROTECTIONS = ['limit', 'wait', 'retry', 'ejection', 'checks'] as const;
export type Protection = (typeof PROTECTIONS)[number];

export interface Scenario {
  readonly pods: number;
  readonly protections: readonly Protection[];
  /** They hit the first pod, one after the other. An `unready` pod crashes, and is then no longer listed. */
  readonly faults: readonly (Fault | 'unready')[];
  /** The pods are those of an authentication service in front of a healthy backend. */
  readonly isAuthentication?: boolean;
  /** The pods are found by DNS, which is silent during the faults. */
  readonly isNamed?: boolean;
  /** No timeout is set. */
  readonly hasDefaults?: boolean;
  readonly algorithm?: string;
  readonly slotsPerPod?: number;
  readonly queueSize?: number;
  readonly retries?: number;
}

export const FIXED_SCENARIOS: readonly Scenario[] = [
  { pods: 4, protections: [], faults: ['refuse', 'reset'], hasDefaults: true },
  { pods: 4, protections: ['limit'], faults: ['hang', 'hang'], slotsPerPod: 1 },
  { pods: 1, protections: ['limit', 'wait'], faults: ['refuse', 'refuse'] },
  { pods: 1, protections: ['wait', 'retry'], faults: ['unready', 'unready'], retries: 10 },
  { pods: 1, protections: ['retry'], faults: ['refuse'], isNamed: true, retries: 10 },
  { pods: 3, protections: ['ejection'], faults: ['error', 'error'], isAuthentication: true },
];

export function generateScenario(dice: Dice): Scenario {
  const pods = 1 + dice.roll(4);
  const protections = PROTECTIONS.filter(() => dice.chance(50));
  const isAuthentication = dice.chance(25);
  const faults = ['reset', 'hang', 'drop', 'slow', 'error'] as const;
  // HAProxy keeps its servers, which only equals a Service that has other pods or waits for one.
  const possible = pods > 1 || protections.includes('wait') ? ([...faults, 'unready'] as const) : faults;
  return {
    pods,
    protections,
    faults: [dice.pick('refuse', ...possible), dice.pick('refuse', ...possible)],
    isAuthentication,
    isNamed: dice.chance(30),
    algorithm: dice.pick('rr', 'rr', 'lc'),
    slotsPerPod: dice.pick(2, 5),
    queueSize: dice.pick(100, 1_000),
    retries: 1 + dice.roll(3),
  };
}

/** HAProxy also pauses for the connect timeout before it retries the same server. */
const CONNECT = '500ms';
const RESPONSE = '3s';
export const CHECK_MS = 1_000;
const CHECK_INTERVAL = `${CHECK_MS}ms`;
const EJECTION = { consecutiveErrors: 3, baseTime: '10s' };

/** Without `wait` it is shorter than the response timeout, so that slots that a hanging pod holds cost requests. */
const queueTimeoutOf = ({ protections }: Scenario): string => (protections.includes('wait') ? '10s' : '1s');

/** Where the pods of a scenario are. */
export interface Placement {
  readonly hostname: string;
  readonly addresses: readonly string[];
}

function backendsOf(scenario: Scenario): object {
  const { pods, protections, algorithm = 'rr', slotsPerPod = 5, queueSize = 1_000, retries } = scenario;
  const when = (protection: Protection, settings: object): object =>
    protections.includes(protection) ? settings : {};
  return {
    connectTimeout: CONNECT,
    balancing: { algorithm },
    concurrency: {
      queueSize,
      queueTimeout: queueTimeoutOf(scenario),
      ...when('limit', { maxRequests: pods * slotsPerPod }),
      ...when('wait', { waitForEndpoints: true }),
    },
    ...when('ejection', { ejection: EJECTION }),
    ...when('checks', {
      healthCheck: {
        http: { path: '/' },
        interval: CHECK_INTERVAL,
        timeout: CHECK_INTERVAL,
        failureThreshold: 1,
        recoveryThreshold: 1,
      },
    }),
    ...(scenario.isAuthentication && when('retry', { retry: { attempts: retries, statuses: [503] } })),
  };
}

/** The objects of the site `name`. An authentication service guards the Service `healthy`. */
export function objectsOf(name: string, scenario: Scenario, { hostname, addresses }: Placement): object[] {
  const { pods, protections, isNamed, retries: attempts } = scenario;
  const spec = { type: 'ExternalName', externalName: hostname, ports: [{ port: 80, targetPort: POD_PORT }] };
  const service = isNamed
    ? [k8s.manifest('Service', `shop/${name}`, spec)]
    : serviceOf(
        name,
        addresses.map((address) => ({ address, port: POD_PORT })),
      );
  if (scenario.hasDefaults) return [...service, routeOf(name)];
  const backends = backendsOf(scenario);
  if (scenario.isAuthentication) {
    const authentication = { service: { backendRef: { name, port: 80 } } };
    return [
      ...service,
      policyOf('Service', name, { backends }),
      routeOf(name, 'healthy'),
      policyOf('HTTPRoute', name, { authentication }),
    ];
  }
  const rule = {
    timeouts: { backendRequest: RESPONSE },
    ...(protections.includes('retry') && { retry: { attempts, backoff: CONNECT } }),
  };
  if (!isNamed || pods > 1)
    return [...service, policyOf('Service', name, { backends }), routeOf(name, name, rule)];
  const group = 'gateway.networking.x-k8s.io';
  return [
    k8s.manifest('XBackend gateway.networking.x-k8s.io/v1alpha1', `shop/${name}`, {
      type: 'ExternalHostname',
      externalHostname: { hostname },
      port: { number: POD_PORT },
    }),
    routeOf(name, name, { ...rule, backendRefs: [{ group, kind: 'XBackend', name }] }),
    policyOf('HTTPRoute', name, { backends }),
  ];
}

/** HAProxy has one count for all retries, and waits for a server only by retrying the connection. */
function haproxyRetries({
  pods,
  protections,
  isAuthentication,
  retries = 1,
}: Scenario): readonly [number, string] {
  if (pods === 1 && protections.includes('wait')) return [10, 'conn-failure'];
  if (!protections.includes('retry')) return [Math.min(2, pods - 1), 'conn-failure empty-response'];
  if (!isAuthentication) return [retries, 'conn-failure empty-response response-timeout'];
  return [retries, pods === 1 ? '503' : 'conn-failure empty-response 503'];
}

/** HAProxy keeps the addresses that it has, so it needs no names. */
export function haproxySection(port: number, scenario: Scenario, { addresses }: Placement): string {
  const { protections, algorithm, slotsPerPod = 5 } = scenario;
  const when = (protection: Protection, words: string): string =>
    protections.includes(protection) ? words : '';
  const [retries, conditions] = haproxyRetries(scenario);
  const options = [
    when('limit', `maxconn ${slotsPerPod}`),
    when(
      'ejection',
      `check inter ${EJECTION.baseTime} rise 1 observe layer7 error-limit ${EJECTION.consecutiveErrors} on-error mark-down`,
    ),
    when('checks', `check inter ${CHECK_INTERVAL} fall 1 rise 1`),
  ];
  return `listen site${port}
  mode http
  bind 127.0.0.1:${port}
  balance ${algorithm === 'lc' ? 'leastconn' : 'roundrobin'}
  timeout client 60s
  timeout connect ${CONNECT}
  timeout server ${RESPONSE}
  timeout queue ${queueTimeoutOf(scenario)}
  retries ${retries}
  retry-on ${conditions}
  option redispatch 1
  http-request disable-l7-retry if METH_POST
  ${when('checks', 'option httpchk')}
${addresses.map((address, index) => `  server pod${index} ${address}:${POD_PORT} ${options.join(' ')}\n`).join('')}`;
}
