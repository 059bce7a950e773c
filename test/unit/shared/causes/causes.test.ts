import { globSync, readFileSync } from 'node:fs';

import { expect } from 'chai';

import { CAUSE_AREAS, CAUSE_IDS } from '../../../../src/shared/causes/causes.js';
import { CauseLog } from '../../../../src/shared/telemetry/cause-log.js';
import { RecordingLogger } from '../../../support/recording-logger.js';

/** The causes that no file of a pattern names, as a string or as a key. */
function absentFrom(pattern: string): readonly string[] {
  const files = globSync(pattern).filter((file) => !file.startsWith('src/shared/causes/'));
  const text = files.map((file) => readFileSync(file, 'latin1')).join('\n');
  return CAUSE_IDS.filter((id) => ![`'${id}'`, `"${id}"`, `  ${id}: `].some((form) => text.includes(form)));
}

describe('the table of causes', () => {
  it('has each name once, in the form of a label value', () => {
    expect(Object.values(CAUSE_AREAS).flatMap((area) => Object.keys(area))).to.deep.equal(CAUSE_IDS);
    expect(CAUSE_IDS.filter((id) => !/^[a-z][a-z0-9]*(-[a-z0-9]+)*$/.test(id))).to.deep.equal([]);
  });

  it('has no cause that the code never gives', () => {
    expect(absentFrom('src/{engine,controls,app}/**/*.ts')).to.deep.equal([]);
  });

  it('has no cause that no test names', () => {
    expect(absentFrom('test/{unit,integration}/**/*.test.ts')).to.deep.equal([]);
  });
});

describe('CauseLog', () => {
  it('logs each cause once in ten seconds, and counts what it has left out', () => {
    const lines: unknown[] = [];
    const { logger } = new RecordingLogger();
    const log = new CauseLog(Object.assign(logger, { info: (fields: unknown) => void lines.push(fields) }));
    for (const now of [0, 1, 9_999, 10_000]) log.write('no-route', undefined, '', now);
    log.write('route-loop', { remoteAddress: '192.0.2.1' }, 'five passes', 10_000);
    expect(lines).to.deep.equal([
      { cause: 'no-route' },
      { cause: 'no-route', suppressed: 2 },
      { cause: 'route-loop', peer: '192.0.2.1', problem: 'five passes' },
    ]);
  });
});
