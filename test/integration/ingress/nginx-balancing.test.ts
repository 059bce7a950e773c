import { expect } from 'chai';

import { IngressLab } from '../../support/ingress/ingress-lab.js';
import type { Response } from '../../support/ingress/lab-service.js';

const three = ['a', 'b', 'c'].map(
  (name): Response =>
    (_request, response) =>
      response.end(name),
);

describe('balancing of ingress-nginx', function () {
  this.timeout(60_000);
  const lab = new IngressLab();
  const hashed = (name: string, variable: string) =>
    lab.ingress(name, `upstream-hash-by: ${variable}`, { service: lab.service(name, ...three) });
  const byUri = hashed('by-uri', '"${request_uri}-text"');
  const byHeader = hashed('by-header', '$host$http_x_user');
  const byAddress = hashed('by-address', '$binary_remote_addr');
  const byNothing = hashed('by-nothing', '$msec');
  const ewma = lab.ingress('ewma', 'load-balance: ewma', {
    service: lab.service(
      'ewma',
      (_request, response) => setTimeout(() => response.end('slow'), 100),
      ...three,
    ),
  });

  // Which endpoint has a value depends on its address, which others have for the migrated form.
  before(() => lab.start({ isMigrated: false }));
  after(() => lab.stop());

  const responsesOf = async (ask: (index: number) => Promise<{ readonly body: string }>) => {
    const responses = [];
    for (let index = 0; index < 24; index += 1) responses.push((await ask(index)).body);
    return new Set(responses).size;
  };

  it('send requests with the same value to the same endpoint, and others to all', async () => {
    expect(await responsesOf(() => byUri.ask('/one?a=1'))).to.equal(1);
    expect(await responsesOf((index) => byUri.ask(`/one?a=${String(index)}`))).to.equal(3);
    expect(await responsesOf(() => byHeader.ask('/', { headers: { 'x-user': 'alice' } }))).to.equal(1);
    expect(
      await responsesOf((index) => byHeader.ask('/', { headers: { 'x-user': String(index) } })),
    ).to.equal(3);
    expect(await responsesOf((index) => byAddress.ask(`/${String(index)}`))).to.equal(1);
  });

  it('say which variable tells nobody apart', async () => {
    expect(await responsesOf(() => byNothing.ask())).to.equal(3);
    expect(byNothing.problems()).to.match(/"\$msec" is not one of/);
  });

  it('send most requests to endpoints that are fast', async () => {
    const responses = [];
    for (let index = 0; index < 30; index += 1) responses.push((await ewma.ask()).body);
    expect(responses.filter((body) => body === 'slow').length).to.be.within(1, 4);
  });
});
