import { expect } from 'chai';

import { KEY_HEADER, WITH_SCHEME } from '../../../../../src/controls/authentication/api-key/config.js';
import { apiKeyStep } from '../../../../../src/controls/authentication/api-key/step.js';
import { FakeExchange, fieldsOf } from '../../../../support/engine/fake-exchange.js';

const HEADER = { type: 'header', name: KEY_HEADER, prefix: '' } as const;
const BEARER = { type: 'header', name: 'authorization', prefix: 'Bearer ' } as const;

describe('authentication by API key', () => {
  for (const [locations, headers, isAllowed, kept] of [
    [[HEADER], { [KEY_HEADER]: 'key' }, true, []],
    [[HEADER], { [KEY_HEADER]: 'other' }, false, []],
    [[HEADER], { [KEY_HEADER]: ['key', 'other'] }, false, []],
    [[HEADER], { authorization: 'ApiKey key' }, false, ['authorization']],
    [[HEADER, WITH_SCHEME], {}, false, []],
    [[HEADER, WITH_SCHEME], { authorization: 'ApiKey key' }, true, []],
    [[HEADER, WITH_SCHEME], { authorization: 'Digest key' }, false, ['authorization']],
    [[HEADER, WITH_SCHEME], { authorization: 'ApiKey other' }, false, ['authorization']],
    [[HEADER, WITH_SCHEME], { authorization: 'ApiKey key', [KEY_HEADER]: 'other' }, false, ['authorization']],
    [[HEADER, BEARER], { authorization: 'Bearer key', [KEY_HEADER]: '' }, true, []],
  ] as const)
    it(`${isAllowed ? 'allows' : 'denies'} ${JSON.stringify(headers)} at ${locations.map(({ name }) => name).join()}`, async () => {
      const method = {
        type: 'api-key',
        users: '{"ann":"key"}',
        locations,
        forwardCredentials: false,
      } as const;
      const authenticator = apiKeyStep.compile(method, {} as never);
      const exchange = new FakeExchange({ headers });
      expect((await authenticator.authenticate(exchange)).allowed).to.equal(isAllowed);
      authenticator.strip?.(exchange.request);
      expect(Object.keys(fieldsOf(exchange.request.fields))).to.deep.equal(kept);
    });
});
