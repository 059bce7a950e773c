import { expect } from 'chai';

import { keepOrder } from '../../../../src/tools/migrate/step-order.js';

const LOGIN = { authentication: { basic: { usersFrom: { name: 'users' } } } };
const REDIRECT = { redirect: 'regex' };
const OFFICE = { ipACL: { allow: ['192.0.2.0/24'] } };

describe('keepOrder', () => {
  it('reports an address list that precedes an earlier redirect because of a login', () => {
    expect(keepOrder([REDIRECT, OFFICE]).problems).to.deep.equal([]);
    expect(keepOrder([LOGIN, REDIRECT, OFFICE]).problems).to.deep.equal([
      { message: 'runs ipACL before an earlier redirect', isClosed: false },
    ]);
  });
});
