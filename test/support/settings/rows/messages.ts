/** The settings that change, copy or record requests and responses. */
import { BASIC } from '../credentials.js';
import type { FlowRequest } from '../flow.js';
import type { Visit } from '../pods.js';
import { backendGets, clientGets, clientSees, type Probe, respondsWith } from '../probes.js';
import type { Rows } from '../row.js';
import type { Site } from '../site.js';
import { HTTP_KINDS, STREAM_KINDS, TUNNELS, WEBSOCKETS, without } from '../traffic-kinds.js';
import { authorizeRules } from './gateway-api.js';

const PAGE = { statuses: ['503'], body: 'sample', replaceBackends: true };
const FAILING = { verb: 'fail' } as const;
const MIRROR = { backendRef: { name: 'mirror', port: 80 } };
const COOKIE = { verb: 'cookie' } as const;
const COMPRESSIBLE = { verb: 'big', headers: { 'accept-encoding': 'gzip' } } as const;
const GZIP = { codings: ['gzip'] };
const PAGE_ORIGIN = 'https://page.test';
const WEB_CALL = { headers: { 'content-type': 'application/grpc-web', origin: PAGE_ORIGIN } };
const NOT_GRPC = [...STREAM_KINDS, 'grpc'] as const;

const hasSample = backendGets('x-sample', /^yes$/);
const showsPage = clientSees(({ body }) => body === 'sample', FAILING);
const isCompressed = (request: FlowRequest) => clientGets('content-encoding', /^gzip$/, request);

function mirrorSees(check: (visit: Visit) => boolean, request?: FlowRequest): Probe {
  return async (cell) => {
    const flow = await cell.send(request);
    cell.served(flow);
    return cell.causes(() => cell.visitsOf(flow, ['mirror']).some(check));
  };
}

function redirectWith(requestRedirect: object): (site: Site) => void {
  return (site) => {
    for (const { type, rules } of site.routes)
      if (type === 'HTTPRoute')
        rules[0] = { name: 'main', filters: [{ type: 'RequestRedirect', requestRedirect }] };
  };
}

export const MESSAGES: Rows = {
  errorPages: {
    value: [PAGE],
    edits: [[PAGE], [{ statuses: ['404'], body: 'other' }]],
    parameters: { error_pages_name: 'sample' },
    except: NOT_GRPC,
    probe: showsPage,
    details: {
      bodyFrom: {
        base: [{ ...PAGE, body: 'other' }],
        rest: [{ ...PAGE, body: undefined }],
        value: { name: 'values', key: 'page' },
        probe: showsPage,
      },
      contentType: { value: 'text/sample', probe: clientGets('content-type', /sample/, FAILING) },
      backendRef: { value: MIRROR.backendRef, probe: clientSees(({ body }) => body === 'pod', FAILING) },
      keepStatus: {
        base: [{ ...PAGE, ...MIRROR }],
        value: false,
        probe: clientSees(({ status, body }) => status === 200 && body === 'pod', FAILING),
      },
    },
  },
  mirror: {
    value: MIRROR,
    edits: [MIRROR, { ...MIRROR, withoutBody: true }],
    except: STREAM_KINDS,
    probe: mirrorSees(() => true),
    details: {
      host: {
        value: 'copy.test',
        probe: mirrorSees(({ headers }) => (headers.host ?? headers[':authority']) === 'copy.test'),
      },
      withoutBody: {
        value: true,
        kinds: without(HTTP_KINDS, ...WEBSOCKETS),
        probe: mirrorSees(({ bodyBytes }) => bodyBytes === 0, { body: 'body' }),
      },
    },
  },
  answer: {
    value: { body: 'sample' },
    edits: [],
    except: STREAM_KINDS,
    probe: async (cell) => cell.visitsOf(await cell.send()).length === 0,
    details: {
      status: { value: 410, probe: respondsWith(410) },
      contentType: { value: 'text/sample', probe: clientGets('content-type', /sample/) },
    },
  },
  requestRewriter: {
    value: [['header', 'set', 'x-sample', 'yes']],
    edits: [[['header', 'set', 'x-sample', 'yes']], [['path', 'set', '/other']]],
    parameters: { req_rewriter_name: 'sample' },
    except: STREAM_KINDS,
    probe: hasSample,
  },
  phase: {
    base: 'Early',
    value: 'Late',
    beside: { requestRewriter: [['header', 'set', 'x-sample', 'yes']] },
    edits: ['Early', 'Late'],
    prepare: authorizeRules,
    client: { headers: BASIC },
    kinds: without(HTTP_KINDS, 'grpc', 'ingress'),
    probe: async (cell) => {
      const flow = await cell.send();
      return (
        'x-sample' in cell.served(flow).headers &&
        cell.visitsOf(flow, ['authorizer']).every(({ headers }) => !('x-sample' in headers))
      );
    },
  },
  rule_name: {
    parameters: { rule_name: 'sample' },
    places: ['class'],
    except: STREAM_KINDS,
    probe: hasSample,
  },
  responseRewriter: {
    value: [
      { part: 'cookieDomain', from: 'inner.test', to: 'corp.test' },
      { part: 'cookiePath', from: '/inner', to: '/outer' },
      { part: 'location', from: 'http://inner.test/', to: 'http://corp.test/' },
    ],
    edits: [[{ part: 'cookiePath', from: '/a', to: '/' }], [{ part: 'cookiePath', from: '/b', to: '/' }]],
    except: STREAM_KINDS,
    probe: clientSees(
      ({ headers }) =>
        `${String(headers['set-cookie'])} ${headers.location}`.includes('corp.test; Path=/outer http://corp'),
      COOKIE,
    ),
  },
  compression: {
    value: GZIP,
    edits: [GZIP, { codings: ['br'] }],
    except: [...TUNNELS, 'grpc'],
    probe: isCompressed(COMPRESSIBLE),
    details: {
      contentTypes: {
        base: { ...GZIP, contentTypes: ['text/css'] },
        value: ['text/plain'],
        probe: isCompressed(COMPRESSIBLE),
      },
      minSize: { value: '1', probe: isCompressed({ ...COMPRESSIBLE, verb: 'ok' }) },
    },
  },
  grpcWeb: {
    value: {},
    edits: [{}, { allowOrigins: [PAGE_ORIGIN] }],
    kinds: ['grpc'],
    probe: backendGets('content-type', /^application\/grpc$/, WEB_CALL),
    details: {
      allowOrigins: {
        value: [PAGE_ORIGIN],
        probe: clientGets('access-control-allow-origin', /page/, WEB_CALL),
      },
      allowCredentials: {
        base: { allowOrigins: [PAGE_ORIGIN] },
        value: true,
        probe: clientGets('access-control-allow-credentials', /true/, WEB_CALL),
      },
    },
  },
  redirects: {
    value: { relative: true },
    edits: [],
    kinds: without(HTTP_KINDS, 'grpc', 'ingress'),
    prepare: redirectWith({ path: { type: 'ReplaceFullPath', replaceFullPath: '/new' } }),
    probe: clientGets('location', /^\/new$/),
    details: {
      keepTrailingSlash: {
        value: false,
        prepare: redirectWith({ scheme: 'https', port: 444 }),
        probe: clientGets('location', /_ok$/, { path: (own) => `${own}/` }),
      },
    },
  },
  telemetry: {
    value: { accessLog: false },
    edits: [{ accessLog: false }, { tracing: false }],
    kinds: HTTP_KINDS,
    probe: async (cell) => {
      const flow = await cell.send();
      cell.served(flow);
      return cell.prevents(() => cell.logs(`M${flow.id}_`));
    },
  },
  'cache:handler': {
    value: 'proxycache',
    edits: ['proxycache', 'proxy'],
    parameters: { cache_name: 'default' },
    except: [...TUNNELS, 'grpc'],
    probe: async (cell) => {
      const first = await cell.send();
      cell.served(first);
      return (await cell.send({ id: first.id })).status === 200 && cell.visitsOf(first).length === 1;
    },
  },
  'cache:requestHeaders': {
    value: { 'x-sample': 'yes' },
    edits: [{ 'x-sample': 'yes' }, { 'x-sample': 'other' }],
    except: STREAM_KINDS,
    probe: hasSample,
  },
  'cache:responseHeaders': {
    value: { 'x-sample': 'yes' },
    edits: [{ 'x-sample': 'yes' }, { 'x-sample': 'other' }],
    except: STREAM_KINDS,
    probe: clientGets('x-sample', /^yes$/),
  },
  'cache:cors': {
    value: { mode: 'replace', headers: { 'Access-Control-Allow-Origin': '*' } },
    edits: [{ mode: 'disable' }, { mode: 'preserve' }],
    except: STREAM_KINDS,
    probe: clientGets('access-control-allow-origin', /^\*$/),
  },
};
