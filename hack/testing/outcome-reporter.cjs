/**
 * Prints dots, and keeps the outcome so far in the file that OUTCOME_FILE names. The file is written before each test, so
 * it names the test during which the process crashed. It also has the duration of each test file.
 */
const { writeFileSync } = require('node:fs');
const path = require('node:path');
const { reporters } = require('mocha');

const nameOf = (test) => `${path.relative('', test.file ?? test.parent?.file ?? '')}: ${test.fullTitle()}`;
const firstLineOf = (error) => String(error?.message).split('\n')[0].slice(0, 300);

module.exports = class OutcomeReporter extends reporters.Dot {
  constructor(runner, options) {
    super(runner, options);
    const file = process.env.OUTCOME_FILE;
    if (!file) return;
    const failures = [];
    const skipped = [];
    const seconds = {};
    let startedAt = 0;
    runner.on('suite', ({ parent }) => {
      if (parent?.root) startedAt = performance.now();
    });
    runner.on('suite end', (suite) => {
      if (!suite.parent?.root) return;
      const name = path.relative('', suite.file);
      seconds[name] = (seconds[name] ?? 0) + (performance.now() - startedAt) / 1000;
    });
    const write = (running) =>
      writeFileSync(file, JSON.stringify({ passed: this.stats.passes, failures, skipped, running, seconds }));
    for (const event of ['suite', 'test']) runner.on(event, (started) => write(nameOf(started)));
    runner.on('fail', (test, error) => failures.push(`${nameOf(test)}: ${firstLineOf(error)}`));
    runner.on('pending', (test) => skipped.push(nameOf(test)));
    runner.once('end', () => write());
  }
};
