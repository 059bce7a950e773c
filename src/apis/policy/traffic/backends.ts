import { Type } from '@sinclair/typebox';

import { atomicList, type Described, mapOf, oneOf } from '../../schema.js';
import { balancingMethod, requestKey } from '../balancing.js';
import { tricksterDuration } from '../cache-policy-parts.js';
import { fastCgi } from './fast-cgi.js';

const text = (maxLength: number, description: string) =>
  Type.Optional(Type.String({ minLength: 1, maxLength, description }));

const threshold = (description: string) =>
  Type.Optional(Type.Integer({ minimum: 1, maximum: 100, description }));

const percent = (description: string) =>
  Type.Optional(Type.Integer({ minimum: 0, maximum: 100, description }));

const headers = (description: string) =>
  Type.Optional(
    mapOf(Type.String({ maxLength: 4096 }), {
      maxProperties: 16,
      description,
      'x-kubernetes-validations': [
        {
          rule: 'self.all(k, k.matches("^[A-Za-z0-9!#$%&\'*+.^_`|~-]+$") && k.size() <= 256)',
          message: 'keys must be header names',
        },
      ],
    }),
  );

const httpProbe = Type.Object(
  {
    path: Type.Optional(
      Type.String({
        pattern: '^/[!-~]*$',
        form: 'a path that begins with /',
        maxLength: 1024,
        description: 'With the query, when there is one; / when omitted.',
      }),
    ),
    method: Type.Optional(oneOf(['GET', 'HEAD', 'POST', 'OPTIONS'], { description: 'GET when omitted.' })),
    host: Type.Optional(
      Type.String({
        pattern: '^[A-Za-z0-9.:_\\[\\]-]+$',
        form: 'a host, with a port when one is needed',
        maxLength: 260,
        description: "What the Host header says; the endpoint's address when omitted.",
      }),
    ),
    headers: headers('Headers of the request.'),
    body: text(4096, 'Body of the request.'),
    expectedStatuses: Type.Optional(
      atomicList(
        Type.String({
          pattern: '^[1-5][0-9]{2}(-[1-5][0-9]{2})?$',
          form: '"200" or "200-299"',
          maxLength: 7,
        }),
        { minItems: 1, maxItems: 16, description: 'Statuses of good answers; 200-399 when omitted.' },
      ),
    ),
    expectedHeaders: headers('Headers that a good answer has, with these values.'),
    expectedBody: text(4096, 'What the body of a good answer contains.'),
  },
  { description: 'Sends a request.' },
);

const healthCheck = Type.Object(
  {
    http: Type.Optional(httpProbe),
    tcp: Type.Optional(
      Type.Object({}, { description: 'Opens a connection, with TLS where requests have it.' }),
    ),
    grpc: Type.Optional(
      Type.Object(
        { service: text(253, 'What is asked about; the whole server when omitted.') },
        { description: 'Asks by the health protocol of gRPC.' },
      ),
    ),
    interval: tricksterDuration('Time between two probes of an endpoint; 5s when omitted.'),
    timeout: tricksterDuration('How long an answer may take; 3s when omitted.'),
    failureThreshold: threshold('Bad answers in a row after which an endpoint is out; 3 when omitted.'),
    recoveryThreshold: threshold('Good answers in a row after which it is back; 3 when omitted.'),
  },
  {
    description: 'Asks every endpoint again and again; those that do not answer well get no requests.',
    'x-kubernetes-validations': [
      {
        rule: '[has(self.http), has(self.tcp), has(self.grpc)].filter(given, given).size() <= 1',
        message: 'only one of http, tcp and grpc can be given',
      },
    ],
  },
);

const ejection = Type.Object(
  {
    consecutiveErrors: threshold(
      'Errors in a row (5xx, no connection, no answer in time) after which an endpoint is out; 5 when omitted.',
    ),
    slowerThan: tricksterDuration('An answer that takes longer to begin is an error, too. Omitted: none is.'),
    baseTime: tricksterDuration(
      'How long an endpoint is out the first time; each further time is twice as long. 30s when omitted.',
    ),
    maxTime: tricksterDuration('The longest time out; 5m when omitted.'),
    maxPercent: percent(
      'Share of the endpoints that may be out at a time, one always when there are others; 50 when omitted.',
    ),
  },
  { description: 'Takes endpoints out for a while that fail while they serve.' },
);

const retry = Type.Object(
  {
    attempts: Type.Optional(
      Type.Integer({
        minimum: 0,
        maximum: 10,
        description: 'How often a request is sent again; 1 when omitted, 0: never.',
      }),
    ),
    statuses: Type.Optional(
      atomicList(Type.Integer({ minimum: 400, maximum: 599 }), {
        maxItems: 64,
        description:
          'Answers after which it is, besides connections that fail and answers that do not begin.',
      }),
    ),
    within: tricksterDuration('A request that came longer ago is not sent again. Omitted: no limit.'),
    methods: Type.Optional(
      oneOf(['idempotent', 'all'], {
        description:
          'Whether statuses also hold for requests that may have changed something, such as POST; idempotent when omitted: they do not.',
      }),
    ),
  },
  { description: 'When a request is sent again, where the rule of the route has no retry of its own.' },
);

const sessionCookie = Type.Object(
  {
    path: Type.Optional(
      Type.String({
        pattern: '^/[!-:<-~]*$',
        form: 'a path that begins with /',
        maxLength: 1024,
        description: 'The path that the rule matches when omitted.',
      }),
    ),
    domain: Type.Optional(
      Type.String({
        pattern: '^\\.?[A-Za-z0-9.-]+$',
        form: 'a domain such as "example.com"',
        maxLength: 253,
        description: 'Omitted: only the host that has set it gets it.',
      }),
    ),
    sameSite: Type.Optional(
      oneOf(['Strict', 'Lax', 'None', 'Unset'], {
        description: 'Whether it comes along with requests from other sites; Strict when omitted.',
      }),
    ),
    conditionalSameSite: Type.Optional(
      Type.Boolean({
        description:
          'Whether SameSite=None is left out for old browsers that misread it; false when omitted.',
      }),
    ),
    secure: Type.Optional(
      Type.Boolean({ description: 'Whether only https carries it; as it was set when omitted.' }),
    ),
  },
  { description: 'What browsers are told of the cookie that keeps a client on its endpoint.' },
);

const backendsGroup = Type.Object(
  {
    balancing: Type.Optional(
      Type.Object(
        {
          algorithm: balancingMethod(),
          key: requestKey(
            "What hrw tells clients apart by; the client's address when omitted, and where a request lacks it.",
          ),
          subsetSize: threshold('With hrw: how many endpoints share the requests of a key; 1 when omitted.'),
        },
        { description: 'How an endpoint is chosen.' },
      ),
    ),
    healthCheck: Type.Optional(healthCheck),
    ejection: Type.Optional(ejection),
    routingMode: Type.Optional(
      oneOf(['service', 'endpoint'], {
        description:
          "Whether requests go to the Service's ClusterIP or to its endpoints; what the class says when omitted.",
      }),
    ),
    protocol: Type.Optional(
      oneOf(['http1', 'http2', 'fastcgi'], {
        description:
          "What requests of HTTPRoutes are sent as; what the port's appProtocol says when omitted.",
      }),
    ),
    fastCGI: fastCgi,
    proxyProtocol: Type.Optional(
      oneOf(['v1', 'v2'], {
        description:
          'Of TCPRoutes and TLSRoutes: connections begin with a PROXY header that names the client. Not where a BackendTLSPolicy encrypts them.',
      }),
    ),
    connectTimeout: tricksterDuration('How long connecting to an endpoint may take; 5s when omitted.'),
    sendTimeout: tricksterDuration(
      'How long an endpoint may take no more of the body of a request. Omitted: no limit.',
    ),
    keepAlive: Type.Optional(
      Type.Boolean({
        description: 'Whether a connection of HTTP/1.1 carries more than one request; true when omitted.',
      }),
    ),
    retry: Type.Optional(retry),
    sessionCookie: Type.Optional(sessionCookie),
    slowStart: tricksterDuration('Time in which an endpoint that comes, or comes back, gets its full share.'),
    panicThreshold: percent(
      'With a smaller share of endpoints that are well, all get requests. Omitted: when none is left.',
    ),
  },
  { description: 'Which endpoint answers.' },
);
export type BackendsSpec = Described<typeof backendsGroup>;

/** Which endpoint answers, and which are left out. */
export const backends = Type.Optional(backendsGroup);
