import { X509Certificate } from 'node:crypto';

import { expect } from 'chai';
import * as fc from 'fast-check';

import {
  listProblem,
  listsOf,
  readRevocations,
} from '../../../../../src/shared/formats/tls/revocation-list.js';
import { TestAuthority } from '../../../../support/certificates.js';
import { revocationList } from '../../../../support/revocation-list.js';

const toPem = (der: Uint8Array): string =>
  `-----BEGIN X509 CRL-----\n${Buffer.from(der).toString('base64')}\n-----END X509 CRL-----\n`;

function element(tag: number, ...parts: readonly Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const head = Buffer.from([tag, 0x84, 0, 0, 0, 0]);
  head.writeUInt32BE(content.length, 2);
  return Buffer.concat([head, content]);
}

/** A list without a valid signature, with the same entry many times. */
function listOfLength(entries: number): string {
  const time = element(0x17, Buffer.from('250101000000Z'));
  const entry = element(0x30, element(0x02, Buffer.from([1])), time);
  const empty = element(0x30);
  const signed = element(
    0x30,
    empty,
    empty,
    time,
    element(0x30, Buffer.alloc(entry.length * entries, entry)),
  );
  return toPem(element(0x30, signed, empty, element(0x03)));
}

describe('a revocation list', () => {
  const authority = new TestAuthority();
  const clients = Array.from({ length: 12 }, (_, index) => authority.client(String(index)));
  const parsed = clients.map(({ certificate }) => new X509Certificate(certificate));
  const issuer = new X509Certificate(authority.certificate);

  it('revokes exactly the certificates that it has', async () => {
    await fc.assert(
      fc.property(fc.shuffledSubarray(clients), (revoked) => {
        const [list] = listsOf(issuer, readRevocations(revocationList(authority, ...revoked)).lists);
        expect(parsed.map((one) => listProblem(one, [list!], true) === 'certificate revoked')).to.deep.equal(
          clients.map((one) => revoked.includes(one)),
        );
      }),
      { numRuns: 20 },
    );
  });

  it('does not count once a signed byte is damaged', async () => {
    const der = Buffer.from(readRevocations(revocationList(authority, ...clients)).lists[0]!.der);
    await fc.assert(
      fc.property(
        fc.integer({ min: 4, max: der.length - 100 }),
        fc.integer({ min: 1, max: 255 }),
        (at, bits) => {
          const { lists } = readRevocations(
            toPem(der.map((byte, index) => (index === at ? byte ^ bits : byte))),
          );
          expect(listProblem(parsed[0]!, listsOf(issuer, lists), true)).to.equal(
            'unable to get certificate CRL',
          );
        },
      ),
    );
  });

  it('is read in DER too, alone or with others, but not in part', () => {
    const { lists } = readRevocations(revocationList(authority) + revocationList(authority, ...clients));
    const text = lists.map(({ der }) => Buffer.from(der).toString('latin1')).join('');
    expect(readRevocations(text).lists.map(({ digest }) => digest)).to.deep.equal(
      lists.map(({ digest }) => digest),
    );
    expect(readRevocations(text.slice(0, -1))).to.deep.equal({
      lists: [],
      problem: 'is not a CRL in PEM or DER',
    });
  });

  it('is not used if PEM and DER are mixed, but may have text around PEM', () => {
    const text = revocationList(authority);
    const der = Buffer.from(readRevocations(text).lists[0]!.der).toString('latin1');
    for (const mixed of [text + der, der + text, text + der + text])
      expect(readRevocations(mixed)).to.deep.equal({
        lists: [],
        problem: 'mixes PEM with binary data; write all CRLs in PEM or all in DER',
      });
    expect(readRevocations(`\uFEFF# Zürich\r\n\tIssuer: root\n${text}# end`).lists).to.have.length(1);
  });

  it('is read once for equal texts', () => {
    const text = revocationList(authority);
    expect(readRevocations(text)).to.equal(readRevocations(Buffer.from(text).toString()));
  });

  it('is not used beside a damaged one, which could revoke anyone', () => {
    const good = revocationList(authority);
    const { lists, problem } = readRevocations(
      `${good.slice(0, 90)}\n\uFEFF${good.replaceAll('\n', '\r\n')}`,
    );
    expect([lists.length, problem]).to.deep.equal([0, 'is not a CRL in PEM or DER']);
  });

  it('may have 250,000 entries, together with the others of its file [extended]', () => {
    expect(readRevocations(listOfLength(250_000)).lists[0]?.revoked.count).to.equal(250_000);
    const { problem } = readRevocations(listOfLength(250_000) + listOfLength(1));
    expect(problem).to.match(/^has more than 250,000 entries/);
  });
});
