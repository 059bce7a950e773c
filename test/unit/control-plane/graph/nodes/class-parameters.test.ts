import { expect } from 'chai';

import {
  CLASS_PARAMETERS,
  type ClassParameters,
  DEFAULT_CLASS_PARAMETERS,
  parseClassParameters,
} from '../../../../../src/control-plane/graph/nodes/class-parameters.js';

const names = {
  caches: new Set(['default']),
  negativeCaches: new Set(['default']),
  healthChecks: new Set(['ping']),
  tracers: new Set(['otel']),
  controls: new Set(['ip_acls/office']),
};

describe('class parameters', () => {
  it('are read over a base', () => {
    const base = { ...DEFAULT_CLASS_PARAMETERS, cacheName: 'default', timeoutMs: 1 };
    const parsed = parseClassParameters({ timeout: '1m30s', addressing: 'pool' }, base, names);
    expect(parsed).to.deep.equal({
      ok: true,
      parameters: { ...base, timeoutMs: 90_000, addressing: 'pool' },
    });
  });

  it('can name caches, a timeout and controls together', () => {
    const known = {
      ...names,
      caches: new Set(['objects']),
      negativeCaches: new Set(['api-errors']),
      controls: new Set(['authenticators/gateway-auth', 'request_rewriters/tidy', 'rate_limiters/fair']),
    };
    const values = {
      cache_name: 'objects',
      negative_cache_name: 'api-errors',
      timeout: '45s',
      authenticator_name: 'gateway-auth',
      req_rewriter_name: 'tidy',
      rate_limiter_name: 'fair',
    };
    expect(parseClassParameters(values, DEFAULT_CLASS_PARAMETERS, known).ok).to.equal(true);
  });

  it('default to endpoint routing', () => {
    const parsed = parseClassParameters({}, DEFAULT_CLASS_PARAMETERS, names);
    expect(parsed.ok && parsed.parameters.routingMode).to.equal('endpoint');
  });

  it('have the defaults that the documentation gives', () => {
    const written = [...CLASS_PARAMETERS].flatMap(([key, { default: value }]) =>
      value === undefined ? [] : [[key, value] as const],
    );
    // Each of them differs here.
    const other: ClassParameters = {
      ...DEFAULT_CLASS_PARAMETERS,
      routingMode: 'service',
      addressing: 'pool',
      crossNamespacePaths: true,
      allowMixedRoutes: true,
      optionalTelemetry: false,
      filters: true,
      timeoutMs: 1,
    };
    expect(parseClassParameters(Object.fromEntries(written), other, names)).to.deep.equal({
      ok: true,
      parameters: DEFAULT_CLASS_PARAMETERS,
    });
  });

  it('are all reported when they are bad', () => {
    const parsed = parseClassParameters(
      { timeout: '5', adressing: 'pool', ip_acl_name: 'home' },
      DEFAULT_CLASS_PARAMETERS,
      names,
    );
    expect(parsed).to.deep.equal({
      ok: false,
      problems: [
        { key: 'adressing', problem: 'unknown key, did you mean addressing?' },
        { key: 'ip_acl_name', problem: '"home" is not defined in ip_acls of the configuration file' },
        { key: 'timeout', problem: '"5" is not a duration with a unit, such as 30s' },
      ],
    });
  });

  for (const key of ['authenticator_name', 'ip_acl_name', 'req_rewriter_name']) {
    it(`refuse ${key} that names nothing: a class that requests a control is not served without it`, () => {
      expect(parseClassParameters({ [key]: 'x' }, DEFAULT_CLASS_PARAMETERS, names).ok).to.equal(false);
    });
  }
});
