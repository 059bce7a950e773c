import { expect } from 'chai';

import { readControls } from '../../../../src/options/access-controls/configured-controls.js';
import { configuredNames } from '../../../../src/options/configured-names.js';
import { parseOptions } from '../../../../src/options/parse-options.js';
import {
  DEFAULT_CLASS_PARAMETERS,
  parseClassParameters,
} from '../../../../src/control-plane/graph/nodes/class-parameters.js';

describe('the controls of the configuration file', () => {
  it('include the rewriters that they refer to', () => {
    const options = parseOptions(
      `
request_rewriters:
  beta: { instructions: [[header, set, X-Channel, beta]] }
  all: { instructions: [[chain, exec, beta], [param, delete, utm]] }
response_rates: { slow: { max_per_second: 1Mi } }
rules:
  testers:
    input_source: header
    input_key: X-Name
    operation: eq
    ingress_req_rewriter_name: all
    egress_req_rewriter_name: beta
    cases: { '2': { matches: [b] }, '1': { matches: [7], redirect_url: / } }
`,
      'conf.yaml',
    );
    const { controls, problems } = readControls(options);
    expect(problems).to.deep.equal([]);
    expect(controls.get('response_rates/slow')).to.deep.include({ bytesPerSecond: 2 ** 20, afterBytes: 0 });
    const beta = ['header', 'set', 'X-Channel', 'beta'];
    expect(controls.get('rules/testers')).to.deep.include({
      before: [beta, ['param', 'delete', 'utm']],
      cases: [
        { matches: ['7'], instructions: [beta], redirectUrl: '/' },
        { matches: ['b'], instructions: [beta] },
      ],
      otherwise: { instructions: [beta] },
    });
  });

  it('are reported and omitted if they cannot be built', () => {
    const rule = (rest: string): string => `{ input_source: path, operation: rmatch, ${rest} }`;
    const options = parseOptions(
      `rules: { a: ${rule('egress_req_rewriter_name: none')}, b: ${rule("cases: { '1': { matches: ['('] } }")} }`,
      'conf.yaml',
    );
    const { controls, problems } = readControls(options);
    expect(problems.join()).to.match(
      /rules\.a: "none" is not defined in request_rewriters,rules\.b: .*missing closing/,
    );
    expect([...controls.keys()]).to.deep.equal([]);
  });

  it('can be referred to by class parameters, as caches can', () => {
    const options = parseOptions(
      `
caches: { objects: {} }
negative_caches: { api-errors: { '404': 30s } }
authenticators: { gateway-auth: { provider: basic, users: { alice: secret } } }
`,
      'conf.yaml',
    );
    const parameters = {
      cache_name: 'objects',
      negative_cache_name: 'api-errors',
      timeout: '45s',
      authenticator_name: 'gateway-auth',
    };
    const names = configuredNames(options);
    expect(parseClassParameters(parameters, DEFAULT_CLASS_PARAMETERS, names)).to.deep.include({ ok: true });
  });
});
