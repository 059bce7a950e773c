import { expect } from 'chai';
import { Http1Fixture, TRANSPORTS, type FixtureOptions } from './http1-fixture.js';
import { RawOrigin, type OriginScript } from './raw-origin.js';

/** What a suite over the engine works with; everything is stopped behind each test. */
export interface FixtureSuite {
  readonly startFixture: (options?: Omit<FixtureOptions, 'transport'>) => Promise<Http1Fixture>;
  readonly start: (script: OriginScript) => Promise<RawOrigin>;
  readonly responding: (response: Parameters<typeof RawOrigin.responding>[0]) => Promise<RawOrigin>;
}

/** Declares the suite once for each transport: the engine must not notice which it has. */
export function fixtureSuite(title: string, define: (suite: FixtureSuite) => void): void {
  for (const { name, make } of TRANSPORTS) {
    describe(`${title} over the ${name} transport`, () => {
      const fixtures: Http1Fixture[] = [];
      const origins: RawOrigin[] = [];
      const faults: unknown[] = [];

      afterEach(async () => {
        for (const fixture of fixtures.splice(0)) await fixture.stop();
        for (const origin of origins.splice(0)) await origin.stop();
        expect(faults.splice(0)).to.deep.equal([]);
      });

      const start = async (script: OriginScript): Promise<RawOrigin> => {
        const origin = await RawOrigin.start(script);
        origins.push(origin);
        return origin;
      };

      define({
        start,
        startFixture: async (options = {}) => {
          const fixture = await Http1Fixture.start({
            ...options,
            transport: make((fault) => faults.push(fault)),
          });
          fixtures.push(fixture);
          return fixture;
        },
        responding: (response) =>
          start((connection) => {
            connection.onRequest((head, index) => {
              connection.send(response(head, index, connection));
            });
          }),
      });
    });
  }
}
