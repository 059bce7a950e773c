/** Whenever a generated mistake changes what is served, `status` and `validate` name the object and state the same, true effect. */
import { isDeepStrictEqual } from 'node:util';

import { expect } from 'chai';

import { watchFileProblems } from '../../../src/app/environment/connect-files.js';
import { translateSnapshot } from '../../../src/app/translation/translate-files.js';
import { readFiles } from '../../../src/control-plane/files/read-files.js';
import { loadOptions } from '../../../src/options/parse-options.js';
import { remedyText } from '../../../src/shared/causes/object-problems.js';
import { validateCommand } from '../../../src/tools/cli/validate-command.js';
import { DRY_RUN_CONTROLS } from '../../../src/controls/dry-run-controls.js';
import { Diagnostics } from '../../../src/operations/diagnostics/diagnostics.js';
import { labelOf } from '../../../src/operations/management/api/format.js';
import { type Example, type Mistake, mistakesOfManual } from '../../support/docs/mistakes.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';

const EFFECTS = ['closed', 'rejected', 'ignored', 'degraded'] as const;

interface Outcome {
  readonly served: string;
  /** The number of rules, backends and snippet locations that refuse requests. */
  readonly refusals: number;
  /** The hosts, routes, backends and endpoints that requests can reach. */
  readonly reachable: readonly string[];
  readonly status: readonly string[];
  readonly validate: readonly string[];
}

function outcomeOf(objects: readonly unknown[], config: string): Outcome {
  const standardInput = Buffer.from(objects.map((one) => JSON.stringify(one)).join('\n---\n'));
  const [state, { options }] = [readFiles(['-'], standardInput), loadOptions(config)];
  const pass = { ...translateSnapshot(options, state.cluster), cluster: state.cluster };
  const diagnostics = new Diagnostics({
    isStandalone: true,
    served: () => pass,
    inputProblems: () => watchFileProblems(options)(state),
    failures: () => [],
    impaired: () => [],
    tiers: () => [],
    storing: () => [],
    now: () => 0,
    controls: DRY_RUN_CONTROLS,
  });
  const { virtualHosts, upstreams, listeners } = pass.configuration;
  const served = JSON.stringify(pass.configuration);
  return {
    served,
    refusals: served.match(/"refusal"|"closedBy"|"isClosed":true|"type":"close"/g)?.length ?? 0,
    reachable: [
      ...listeners.flatMap(({ servers }) => servers.flatMap((one) => one.listeners)),
      ...(served.match(/(?<="upstream":")\w+\/[\w-]+\/[\w-]+/g) ?? []),
      ...virtualHosts.flatMap(({ key, routes }) => routes.map((route) => `${key} ${route}`)),
      ...upstreams.flatMap(({ key, endpoints }) => (endpoints.length > 0 ? [key.split('/', 3).join()] : [])),
    ],
    status: diagnostics.problems().map((one) => `${labelOf(one.subject)}: ${one.cause} ${remedyText(one)}`),
    validate: validateCommand(['-'], { config, standardInput }).text.split(/\n(?! )/),
  };
}

/** The worst effect among the reports. */
function effectOf(reports: readonly string[]): string | undefined {
  return EFFECTS.find((effect) => reports.some((one) => one.endsWith(remedyText({ fix: '', effect }))));
}

function findFault({ names }: Mistake, before: Outcome, after: Outcome): string | undefined {
  const [status = [], validate = []] = (['status', 'validate'] as const).map((command) =>
    after[command].filter(
      (one) => !before[command].includes(one) && names.some((name) => one.includes(name)),
    ),
  );
  const effect = effectOf(status);
  const refusesMore = after.refusals > before.refusals;
  // A policy without effect can make another object fail, which then has its own report.
  const worst = effectOf(after.validate.filter((one) => !before.validate.includes(one)));
  const faults = {
    'status states no effect': effect === undefined,
    'the effects differ': effect !== effectOf(validate),
    'requests fail': refusesMore && worst !== 'closed' && worst !== 'rejected',
    'no request fails':
      effect === 'closed' && !refusesMore && isDeepStrictEqual(before.reachable, after.reachable),
    'the fix needs a cluster': /\bpods?\b|kubectl|NodePort/.test(status.join()),
  };
  const [fault] = Object.entries(faults).find(([, isFound]) => isFound) ?? [];
  return fault && [fault, `status: ${status.join(' | ')}`, `validate: ${validate.join(' | ')}`].join('\n  ');
}

describe('one mistake in a manifest of the manual', function () {
  this.timeout(600_000);
  const intact = new Map<Example, Outcome>();
  let directory: TemporaryDirectory;
  let mistakes: readonly Mistake[];

  before(() => {
    directory = new TemporaryDirectory();
    mistakes = mistakesOfManual(directory);
  });
  after(() => {
    directory.remove();
  });

  for (const [step, marker] of [
    [20, ''],
    [1, ' [extended]'],
  ] as const)
    it(`is named by status and validate, with its effect${marker}`, () => {
      const results = mistakes
        .filter((_, index) => index % step === 0)
        .flatMap((mistake) => {
          const { example, title } = mistake;
          const config = directory.write('configuration.yaml', example.configuration);
          const before = intact.get(example) ?? outcomeOf(example.objects, config);
          intact.set(example, before);
          const after = outcomeOf(mistake.objects, config);
          if (after.served === before.served) return [];
          const fault = findFault(mistake, before, after);
          return [fault && `${example.location}: ${title}: ${fault}`];
        });
      expect(results.length, 'mistakes that change what is served').to.be.above(300 / step);
      const faults = results.filter((one) => one !== undefined);
      expect(faults.length, faults.join('\n')).to.equal(0);
    });
});
