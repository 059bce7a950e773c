/** The edits that must disturb no open flow: those of every setting, and those of routes, listeners, certificates and endpoints. */
import * as k8s from '../manifests.js';
import { ALLOWED, ANN, AUTHORITY, OTHER_AUTHORITY, SERVER } from './credentials.js';
import type { FlowRequest } from './flow.js';
import { encryptBackends, presentCertificate, requestCertificates } from './rows/gateway-api.js';
import { setPolicy, type Setting, SETTINGS } from './settings.js';
import { classObjects, NAMESPACE, object, type Route, type Site } from './site.js';
import { type Kind, KINDS, SECURE_KINDS, STREAM_KINDS, without } from './traffic-kinds.js';

type Change = (site: Site) => unknown;

export interface Edit {
  readonly before?: Change | undefined;
  readonly change: Change;
  readonly kinds?: readonly Kind[];
  readonly client?: FlowRequest | undefined;
  /** The flows that the edit must end, as docs/concepts/streams.md says. */
  readonly ends?: readonly Kind[];
  /** It leaves the site's objects with a fault, so that new connections are refused. */
  readonly isMistake?: boolean;
}

const RENEWED = AUTHORITY.server(['*.corp.test']);

function inTurn(...changes: readonly Change[]): Change {
  return (site) => {
    for (const change of changes) change(site);
  };
}

function eachRoute(
  change: (route: Route, site: Site) => unknown,
  which: 'routes' | 'httpRoutes' = 'routes',
): Change {
  return (site) => {
    for (const route of [...site[which]]) change(route, site);
  };
}

function setInRules(fields: object): Change {
  return eachRoute(({ type, rules }) => type === 'HTTPRoute' && Object.assign(rules[0], fields));
}

function green(pod: 'first' | 'second'): Change {
  return ({ services, name }) => (services[`${name}-green`] = [pod]);
}

/** Without a weight, the Service is no backend. */
function weights(blue: number | undefined, other: number): Change {
  return eachRoute(({ role, rules }, site) => {
    const [name, port] = [site.name, site.portOf(role)];
    rules[0].backendRefs = [
      ...(blue === undefined ? [] : [{ name, port, weight: blue }]),
      { name: `${name}-green`, port, weight: other },
    ];
  });
}

function firstPod(fields: object, ...others: 'second'[]): Change {
  return ({ services, name }) => (services[name] = [{ pod: 'first', ...fields }, ...others]);
}

function ownSecret(pair: typeof SERVER): Change {
  return ({ others, name }) => (others['secret'] = [k8s.tlsSecret(`${NAMESPACE}/${name}`, pair)]);
}

const serveOwnSecret: Change = ({ listeners, name }) => {
  for (const listener of listeners.filter((one) => ['https', 'terminated'].includes(one.name)))
    listener['tls'] = { mode: 'Terminate', certificateRefs: [{ name }] };
};

function trustBundle(...authorities: readonly (typeof AUTHORITY)[]): Change {
  return (site) => {
    const bundle = authorities.map(({ certificate }) => certificate).join('\n');
    site.others['bundle'] = [k8s.configMap(`${NAMESPACE}/${site.name}`, { 'ca.crt': bundle })];
    encryptBackends(site, site.name);
  };
}

function policyNamed(suffix: string): Change {
  const settings = {
    ipACL: { allow: [ALLOWED] },
    rateLimits: [{ connections: 100 }],
    backends: { healthCheck: { tcp: {}, interval: '10m' }, concurrency: { maxRequests: 50 } },
  };
  return ({ others, name }) =>
    (others['policy'] = [
      object('TricksterTrafficPolicy', `${name}-${suffix}`, {
        targetRefs: [{ kind: 'Gateway', name }],
        ...settings,
      }),
    ]);
}

const presentOwnSecret: Change = (site) => {
  presentCertificate(site, site.name);
};

const OF_OBJECTS: Readonly<Record<string, Edit>> = {
  'nothing changes': { change: () => undefined },
  'the pod is removed': { change: ({ services, name }) => (services[name] = ['second']), ends: STREAM_KINDS },
  'a second route is added': {
    change: eachRoute((route, site) => {
      const hostnames = route.hostnames && { hostnames: [site.hostOf(`second-${route.role}`)] };
      site.routes.push({ ...route, name: `${route.name}-z`, ...hostnames });
    }),
  },
  'a rule is inserted': {
    change: eachRoute(
      ({ rules }) =>
        rules.unshift({
          ...rules[0],
          name: 'first',
          matches: [{ headers: [{ name: 'x-first', value: '1' }] }],
        }),
      'httpRoutes',
    ),
  },
  'a hostname is added': {
    change: eachRoute(({ hostnames, role }, site) => hostnames?.push(site.hostOf(`more-${role}`))),
  },
  'the routes are renamed': { change: eachRoute((route) => (route.name += '-new')) },
  'the rules are renamed': { change: eachRoute(({ rules }) => (rules[0]['name'] = 'other')) },
  'a header filter is added': {
    change: setInRules({
      filters: [
        { type: 'ResponseHeaderModifier', responseHeaderModifier: { set: [{ name: 'x-a', value: 'b' }] } },
      ],
    }),
  },
  'timeouts and retries are added': {
    change: setInRules({ timeouts: { request: '5s' }, retry: { attempts: 2 } }),
  },
  'sessions are added': { change: setInRules({ sessionPersistence: { type: 'Cookie' } }) },
  'a second backend is added': { change: inTurn(green('second'), weights(9, 1)) },
  'a weight is raised from 0': { before: inTurn(green('second'), weights(1, 0)), change: weights(1, 1) },
  'a weight is lowered to 0': {
    before: inTurn(green('second'), weights(1, 0)),
    change: weights(0, 1),
    ends: ['udp'],
  },
  'another Service with the same pods replaces the backend': {
    before: green('first'),
    change: weights(undefined, 1),
    ends: STREAM_KINDS,
  },
  'a policy is renamed': { before: policyNamed('old'), change: policyNamed('new') },
  "the listeners' certificate is renewed": {
    before: inTurn(ownSecret(SERVER), serveOwnSecret),
    change: ownSecret(RENEWED),
  },
  'the listeners get another Secret': { change: inTurn(ownSecret(RENEWED), serveOwnSecret) },
  "the listeners' Secret is not issued yet": { change: serveOwnSecret, kinds: STREAM_KINDS, isMistake: true },
  'the CA for client certificates is missing': {
    change: ({ gatewaySpec, ports }) => {
      const validation = { caCertificateRefs: [{ group: '', kind: 'ConfigMap', name: 'absent' }] };
      gatewaySpec['tls'] = {
        frontend: { default: {}, perPort: [{ port: ports.terminated, tls: { validation } }] },
      };
    },
    isMistake: true,
  },
  'an address list is missing': {
    change: ({ others, name }) =>
      (others['policy'] = [
        k8s.trafficPolicy(
          `${NAMESPACE}/${name}`,
          { kind: 'Gateway', name },
          { ipACL: { allowFrom: { name: 'absent' } } },
        ),
      ]),
    isMistake: true,
  },
  'client certificates are requested': { change: requestCertificates },
  "the gateway's client certificate is renewed": {
    before: inTurn(ownSecret(ANN), encryptBackends, presentOwnSecret),
    change: ownSecret(AUTHORITY.client('ann')),
  },
  "a CA joins the backends' bundle": {
    before: trustBundle(AUTHORITY),
    change: trustBundle(AUTHORITY, OTHER_AUTHORITY),
  },
  // An upload to FastCGI is buffered, so its backend connection is opened after the edit.
  "the backends' CA is replaced": {
    before: trustBundle(AUTHORITY),
    change: trustBundle(OTHER_AUTHORITY),
    kinds: without(KINDS, 'fastcgi'),
  },
  'the listeners are renamed': {
    change: inTurn(
      ({ listeners }) => listeners.map((one) => (one.name += '2')),
      eachRoute((route) => (route.listeners = route.listeners.map((name) => `${name}2`))),
    ),
  },
  'a listener is added on another port': {
    change: ({ listeners, ports }) => listeners.push({ name: 'more', port: ports.spare, protocol: 'HTTP' }),
  },
  'listeners are added on the same ports': {
    change: (site) => {
      const named = site.listeners.filter(({ name }) => name !== 'tcp' && name !== 'udp');
      site.listeners.push(
        ...named.map((one) => ({ ...one, name: `${one.name}2`, hostname: site.hostOf('more') })),
      );
    },
  },
  'passthrough is added to the HTTPS port': {
    change: (site) =>
      site.listeners.push({
        name: 'more',
        port: site.ports.https,
        protocol: 'TLS',
        tls: { mode: 'Passthrough' },
        hostname: site.hostOf('more'),
      }),
  },
  'the listeners get a hostname': {
    change: ({ listeners }) =>
      listeners
        .filter(({ name }) => name !== 'tcp' && name !== 'udp')
        .map((one) => (one['hostname'] = '*.corp.test')),
  },
  'the listeners move to a ListenerSet': { change: (site) => (site.isInListenerSet = true) },
  'the Gateway is renamed': { change: (site) => (site.gatewayName += '-new') },
  'the Gateway gets another class': {
    change: (site) => ([site.others['class'], site.gatewayClass] = [classObjects(site.name), site.name]),
  },
  'HTTP/3 is turned on': {
    before: (site) => (site.offersHttp3 = false),
    change: (site) => (site.offersHttp3 = true),
    kinds: without(KINDS, 'http3'),
  },
  'HTTP/3 is turned off': { change: (site) => (site.offersHttp3 = false), kinds: without(KINDS, 'http3') },
  'a pod is added': { change: firstPod({}, 'second') },
  'the EndpointSlices are renamed': { change: (site) => (site.sliceSuffix = '-new') },
  'the pod becomes unready': { change: firstPod({ conditions: { ready: false } }, 'second'), ends: ['udp'] },
  'the pod begins to terminate': {
    change: firstPod({ conditions: { ready: false, serving: true, terminating: true } }, 'second'),
  },
  'zone hints are added': { change: firstPod({ zone: 'a', hints: { forZones: [{ name: 'a' }] } }) },
  'appProtocol is added': { change: ({ portFields }) => (portFields['appProtocol'] = 'kubernetes.io/h2c') },
};

/** Streams are the most sensitive to a change of settings. Each nested field is added under them, and under three kinds of HTTP. */
const KINDS_FOR_DETAILS: readonly Kind[] = [...STREAM_KINDS, 'websocket', 'http2', 'grpc'];

function editsOfPolicy(setting: Setting): readonly (readonly [string, Edit])[] {
  const { name, field, value, places, edits: [first, second] = [] } = setting;
  const at =
    (place: 'gateway' | 'service' | 'listener', given: unknown): Change =>
    (site) => {
      setPolicy(site, setting, place, given);
    };
  if (name !== field)
    return [[`${name} is added`, { change: at('gateway', value), kinds: KINDS_FOR_DETAILS }]];
  if (value === undefined) return [];
  const lower = places.includes('service') ? 'service' : 'listener';
  const added = [`${name} is added`, { change: at('gateway', value) }] as const;
  if (first === undefined) return [added];
  return [
    added,
    [`${name} is changed`, { before: at(lower, first), change: at(lower, second) }],
    [`${name} is removed`, { before: at('gateway', first), change: at('gateway', undefined) }],
  ];
}

function editsOfClass({
  name,
  parameters,
  harmlessParameters = parameters,
}: Setting): readonly (readonly [string, Edit])[] {
  if (!parameters) return [];
  const own =
    (given?: object): Change =>
    (site) => {
      site.useOwnClass(given);
    };
  return [
    [`${name} is added to the class`, { before: own(), change: own(parameters) }],
    [`${name} is removed from the class`, { before: own(harmlessParameters), change: own() }],
  ];
}

function editsOf(setting: Setting): readonly (readonly [string, Edit])[] {
  const { name, attach, client, kinds } = setting;
  const ofApi = attach ? [[`${name} is added`, { change: attach }] as const] : [];
  // Clients without TLS cannot pass a check of certificates.
  const needsTls = client?.certificate && kinds.every((kind) => SECURE_KINDS.includes(kind));
  return [...editsOfPolicy(setting), ...editsOfClass(setting), ...ofApi].map(
    ([title, edit]: readonly [string, Edit]) => {
      const prepare = needsTls ? setting.prepare : undefined;
      const before = inTurn(...[prepare, edit.before].filter((one) => one !== undefined));
      return [
        title,
        {
          ...edit,
          before,
          client,
          ...(needsTls && edit.before && { kinds: [...SECURE_KINDS, 'tcp', 'udp'] }),
        },
      ];
    },
  );
}

export const EDITS: ReadonlyMap<string, Edit> = new Map([
  ...Object.entries(OF_OBJECTS),
  ...SETTINGS.flatMap(editsOf),
]);
