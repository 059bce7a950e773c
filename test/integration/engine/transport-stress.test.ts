import { expect } from 'chai';
import { transportFactories } from '../../../src/engine/transport/select-transport.js';
import { TRANSPORT_NAMES } from '../../support/transports.js';
import { stressTransport } from '../../support/transport-stress.js';

/** The short form; `STRESS_CONNECTIONS` and `STRESS_SEED` make it long and different. */
const connections = Number(process.env['STRESS_CONNECTIONS'] ?? '60');
const seed = Number(process.env['STRESS_SEED'] ?? '1');

const transports = TRANSPORT_NAMES.map((name) => ({ name, create: transportFactories()[name] }));

describe('transport under stress', function () {
  this.timeout(15_000 + connections * 100);

  for (const { name, create } of transports) {
    for (const tls of [false, true]) {
      const kind = `${name}, ${tls ? 'TLS' : 'TCP'}`;

      it(`brings every byte where it belongs (${kind})`, async () => {
        const faults: unknown[] = [];
        const transport = create((fault) => faults.push(fault));
        const result = await stressTransport({
          transport,
          seed,
          connections,
          concurrency: 20,
          tls,
          violence: 0,
        });
        expect(result.faults).to.deep.equal([]);
        expect(faults).to.deep.equal([]);
        expect([result.orderly, result.cut]).to.deep.equal([2 * connections, 0]);
      });

      it(`brings no wrong byte and closes each side once while sides are cut at random (${kind})`, async () => {
        const faults: unknown[] = [];
        const transport = create((fault) => faults.push(fault));
        const result = await stressTransport({
          transport,
          seed,
          connections,
          concurrency: 20,
          tls,
          violence: 5,
        });
        expect(result.faults).to.deep.equal([]);
        expect(faults).to.deep.equal([]);
        expect(result.cut).to.be.above(0);
      });
    }
  }
});
