import { expect } from 'chai';
import { CertificateChoice } from '../../../../../src/engine/transport/tls/certificate-choice.js';
import { selfSigned } from '../../../../support/certificates.js';

const pairOf = (names: readonly string[], keyType: 'ec' | 'rsa' = 'ec') => {
  const { certificate, privateKey } = selfSigned(names, { keyType });
  return { chain: certificate, privateKey };
};

describe('CertificateChoice', () => {
  const pairs = {
    a: pairOf(['a.test', 'www.a.test']),
    b: pairOf(['B.test']),
    wild: pairOf(['*.b.test']),
    exact: pairOf(['x.b.test']),
    rsa: pairOf(['a.test', '*.b.test'], 'rsa'),
  };
  const nameOf = (chain: string): string | undefined =>
    Object.entries(pairs).find(([, pair]) => pair.chain === chain)?.[0];
  const choose = (names: readonly (keyof typeof pairs)[]): CertificateChoice<string> =>
    new CertificateChoice(
      names.map((name) => pairs[name]),
      (suited) => suited.map(({ chain }) => nameOf(chain)).join(' '),
    );
  const all = choose(['a', 'b', 'wild', 'exact', 'rsa']);

  for (const [serverName, want] of [
    ['a.test', 'a rsa'],
    ['www.a.test', 'a'],
    ['b.test', 'b'],
    ['x.b.test', 'exact rsa'],
    ['y.b.test', 'wild rsa'],
    // One label at most, and none of them is for it: what a client without a name gets.
    ['z.y.b.test', 'a rsa'],
    ['c.test', 'a rsa'],
    ['', 'a rsa'],
  ] as const) {
    it(`for "${serverName}": ${want}`, () => {
      expect(all.find(serverName)).to.equal(want);
    });
  }

  describe('with certificates that are not valid', () => {
    const DAY = 86_400_000;
    const start = Date.UTC(2030, 0, 1);
    const dated = (
      label: string,
      name: string,
      [from, to]: readonly [number, number],
      keyType: 'ec' | 'rsa' = 'ec',
    ) => {
      const validity = { notBefore: new Date(start + from * DAY), notAfter: new Date(start + to * DAY) };
      const { certificate, privateKey } = selfSigned([name], { keyType, ...validity });
      return { label, chain: certificate, privateKey };
    };
    const listed = [
      dated('old', 'x.b.test', [0, 10]),
      dated('next', '*.b.test', [20, 30]),
      dated('rsa', '*.b.test', [5, 22], 'rsa'),
    ];

    it('prefers those that are valid at the handshake, whatever their order, name and key type', () => {
      let day = 0;
      const choice = new CertificateChoice(
        listed,
        (suited) => suited.map(({ chain }) => listed.find((one) => one.chain === chain)?.label).join(' '),
        () => start + day * DAY,
      );
      for (const name of ['x.b.test', '']) {
        const chosen = [1, 6, 11, 21, 23, 31].map((today) => {
          day = today;
          return choice.find(name);
        });
        expect(chosen).to.deep.equal(['old', 'old rsa', 'rsa', 'next rsa', 'next', 'old rsa']);
      }
    });
  });

  it('is none with one certificate', () => {
    expect(choose(['b']).find('a.test')).to.equal('b');
  });

  it('tells at once what cannot be used', () => {
    const bad = [pairs.a, { chain: 'no PEM', privateKey: '' }];
    expect(() => new CertificateChoice(bad, () => '')).to.throw();
  });
});
