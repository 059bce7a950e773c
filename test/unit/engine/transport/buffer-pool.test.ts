import { expect } from 'chai';

import { parseRequestHead } from '../../../../src/engine/protocols/http1/parse-head.js';
import { RequestHeadPool } from '../../../../src/engine/protocols/http1/raw-heads.js';
import { BufferPool, HEADROOM, READ_BYTES } from '../../../../src/engine/transport/buffer-pool.js';
import { copyBytes } from '../../../../src/engine/transport/copy-bytes.js';
import { OwnershipError } from '../../../../src/engine/transport/pool.js';
import { takeViolations } from '../../../support/check-ownership.js';

const [owner, other] = [{}, {}];

function expectViolation(use: () => unknown): void {
  expect(use).to.throw(OwnershipError);
  expect(takeViolations()).to.have.length(1);
}

describe('BufferPool', () => {
  it('hands out buffers with headroom and reuses the last released', () => {
    const pool = new BufferPool({ isChecking: false });
    const [first, second] = [pool.acquire(owner), pool.acquire(owner)];
    expect(first.readBuffer).to.have.length(READ_BYTES);
    first.full[HEADROOM] = 7;
    expect(first.readBuffer[0]).to.equal(7);
    pool.release(first, owner);
    pool.release(second, owner);
    expect(pool.acquire(owner)).to.equal(second);
    expect(pool.acquire(owner)).to.equal(first);
    expect(pool.acquire(owner)).to.not.equal(first);
  });

  it('ignores a release by a previous owner, so that a buffer never has two users', () => {
    const pool = new BufferPool({ isChecking: false });
    const buffer = pool.acquire(owner);
    pool.release(buffer, owner);
    expect(pool.acquire(other)).to.equal(buffer);
    pool.release(buffer, owner);
    expect(pool.acquire(owner)).to.not.equal(buffer);
  });

  it('keeps a bounded number', () => {
    const pool = new BufferPool({ isChecking: false, limit: 3 });
    const buffers = Array.from({ length: 5 }, () => pool.acquire(owner));
    for (const buffer of buffers) pool.release(buffer, owner);
    expect(buffers.filter(() => buffers.includes(pool.acquire(owner)))).to.have.length(3);
  });

  describe('in the checking mode, which is on in tests', () => {
    it('throws when a released buffer or a view of it is used', () => {
      const pool = new BufferPool();
      const buffer = pool.acquire(owner);
      const view = buffer.full.subarray(10, 20);
      pool.release(buffer, owner);
      expectViolation(() => buffer.full);
      expectViolation(() => {
        pool.release(buffer, owner);
      });
      expect(() => view.subarray(0, 5)).to.throw(TypeError);
      expect(() => copyBytes(view, Buffer.alloc(10), 0, 0, 10)).to.throw(RangeError);
      expect(pool.acquire(owner).readBuffer).to.have.length(READ_BYTES);
    });

    it('throws when the previous owner releases a buffer that it has handed over', () => {
      const pool = new BufferPool();
      const buffer = pool.acquire(owner);
      pool.handOver(buffer, owner, other);
      expectViolation(() => {
        pool.release(buffer, owner);
      });
      pool.release(buffer, other);
    });
  });
});

describe('RequestHeadPool', () => {
  function parse(pool: RequestHeadPool) {
    const bytes = Buffer.from('GET /own HTTP/1.1\r\nhost: a.test\r\ncookie: own\r\n\r\n');
    const head = pool.acquire(owner);
    parseRequestHead(bytes, 0, bytes.length, head);
    return { head, bytes };
  }

  it('reuses a head only after its lease has ended', () => {
    const pool = new RequestHeadPool(false);
    const { head, bytes } = parse(pool);
    const lease = head.lease();
    bytes.fill(0);
    pool.release(head, owner);
    expect(pool.acquire(other)).to.not.equal(head);
    expect([lease.value.path, lease.value.fields.get('cookie')]).to.deep.equal(['/own', 'own']);
    lease.end();
    lease.end();
    expect(pool.acquire(other)).to.equal(head);
    expect(pool.acquire(other)).to.not.equal(head);
    expectViolation(() => lease.value);
  });

  it('throws in the checking mode when a released head or its fields are used', () => {
    const pool = new RequestHeadPool();
    const { head } = parse(pool);
    const { fields } = head;
    pool.release(head, owner);
    expectViolation(() => head.method);
    expectViolation(() => (head.path = '/other'));
    expectViolation(() => fields.get('cookie'));
  });
});
