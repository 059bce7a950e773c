import { expect } from 'chai';
import type { Subscription } from 'rxjs';

import { valueAt } from '../../../../../src/control-plane/kube/client/json.js';
import { type SharedKeys, sharedKeys } from '../../../../../src/control-plane/kube/keys/key-secret.js';
import { refusal } from '../../../../../src/control-plane/kube/client/kube-api-error.js';
import { isRecord } from '../../../../../src/shared/util/is-record.js';
import { MemoryApi } from '../../../../support/kube/memory-api.js';
import { type LogLine, recordingLogger } from '../../../../support/kube/objects.js';
import { ManualClock, settled } from '../../../../support/manual-clock.js';

const PATH = '/api/v1/namespaces/infra/secrets/keys';
const DAY_MS = 24 * 60 * 60 * 1000;

describe('kube/key-secret', () => {
  let api: MemoryApi;
  let clock: ManualClock;
  let log: LogLine[];
  const subscriptions: Subscription[] = [];

  beforeEach(() => {
    api = new MemoryApi();
    clock = new ManualClock();
    log = [];
  });

  afterEach(async () => {
    for (const subscription of subscriptions.splice(0)) subscription.unsubscribe();
    await settled();
    expect(clock.sleeping, 'timers left').to.equal(0);
  });

  /** A replica: what it was given, each time as `current,other,…`. */
  function replica(): string[] {
    const seen: string[] = [];
    const options = { client: api, namespace: 'infra', name: 'keys', clock };
    subscriptions.push(
      sharedKeys({ ...options, logger: recordingLogger(log) }).subscribe({
        next: (keys: SharedKeys) => seen.push(keys.map((key) => key.toString('base64')).join()),
        error: (error: unknown) => {
          throw error;
        },
      }),
    );
    return seen;
  }

  const stored = (): string[] => {
    const data = valueAt(api.objects.get(PATH), 'data');
    return isRecord(data) ? Object.values(data).map(String) : [];
  };

  it('makes a key when there is none, and every replica has the same', async () => {
    const [one, two] = [replica(), replica()];
    await clock.advance(2_000);
    expect(stored()).to.have.length(1);
    expect(Buffer.from(stored()[0] ?? '', 'base64')).to.have.length(32);
    expect([one.at(-1), two.at(-1)]).to.deep.equal([stored()[0], stored()[0]]);
    expect(log).to.deep.equal([]);
  });

  it('adds a key after 30 days, which all know before one signs with it, and keeps the old one', async () => {
    const [one, two] = [replica(), replica()];
    await clock.advance(2_000);
    const [first = ''] = stored();
    await clock.advance(30 * DAY_MS);
    const second = stored().find((key) => key !== first) ?? '';
    await clock.advance(30 * 60 * 1000);
    expect([one.at(-1), two.at(-1)]).to.deep.equal([`${first},${second}`, `${first},${second}`]);
    await clock.advance(60 * 60 * 1000);
    expect([one.at(-1), two.at(-1)]).to.deep.equal([`${second},${first}`, `${second},${first}`]);
    expect(stored()).to.have.length(2);
  });

  it('reports what it cannot have, and tries again', async () => {
    api.intercept = (call) => refusal(call, 403, { reason: 'Forbidden' });
    const seen = replica();
    await settled();
    expect(log.map(({ secret }) => secret)).to.deep.equal(['infra/keys']);
    api.intercept = () => undefined;
    await clock.advance(30_000);
    expect(seen).to.deep.equal(stored());
  });

  it('passes over what is no key, and makes one', async () => {
    api.put(PATH, { metadata: { name: 'keys' }, data: { record: 'aGVsbG8=', '17': 'c2hvcnQ=' } });
    const seen = replica();
    await settled();
    expect(stored()).to.have.length(1);
    expect(seen).to.deep.equal(stored());
  });
});
