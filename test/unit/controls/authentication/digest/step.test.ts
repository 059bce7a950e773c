import { hash } from 'node:crypto';

import { expect } from 'chai';

import { digestStep } from '../../../../../src/controls/authentication/digest/step.js';
import { Signer } from '../../../../../src/engine/pipeline/filters/signer.js';
import { FakeExchange } from '../../../../support/engine/fake-exchange.js';

const md5 = (text: string): string => hash('md5', text);

describe('digest authentication', () => {
  it('needs the password, the target and an unused nonce of the gateway', async () => {
    const authenticator = digestStep.compile(
      { type: 'digest-auth', realm: 'shop', users: JSON.stringify({ ann: md5('ann:shop:secret') }) },
      { signer: new Signer(), memory: digestStep.createMemory?.() } as never,
    );
    const challenge = JSON.stringify(await authenticator.authenticate(new FakeExchange()));
    const [, issued = ''] = /nonce=\\"([^\\]+)/.exec(challenge) ?? [];
    const allows = async ({ password = 'secret', uri = '/a', nonce = issued }): Promise<boolean> => {
      const response = md5(`${md5(`ann:shop:${password}`)}:${nonce}:1:c:auth:${md5(`GET:${uri}`)}`);
      const authorization = `Digest username="ann", uri="${uri}", nonce="${nonce}", nc=1, cnonce=c, response=${response}`;
      return (
        await authenticator.authenticate(new FakeExchange({ target: '/a', headers: { authorization } }))
      ).allowed;
    };
    for (const wrong of [{ password: 'guess' }, { uri: '/b' }, { nonce: `${Date.now()}-own` }])
      expect(await allows(wrong), JSON.stringify(wrong)).to.equal(false);
    expect([await allows({}), await allows({})]).to.deep.equal([true, false]);
  });
});
