/**
 * At every place of attachment and for every kind of traffic, a setting has exactly the effects that the manual lists.
 * SETTINGS is a regular expression that selects settings by name.
 */
import { expect } from 'chai';

import { messageOf } from '../../../src/shared/util/errors.js';
import { describeNeeding } from '../../support/prerequisites.js';
import { Cell } from '../../support/settings/probes.js';
import { kindsAt, setPolicy, type Setting, SETTINGS } from '../../support/settings/settings.js';
import {
  type Condition,
  faultsAmong,
  hasPrerequisites,
  inParallel,
  PATIENCE_MS,
  PREREQUISITES,
  SiteGateway,
} from '../../support/settings/site-gateway.js';
import type { Place, Site } from '../../support/settings/site.js';
import { isStream, type Kind } from '../../support/settings/traffic-kinds.js';

/** Without a place, it is the control: the site lacks the setting, and no probe may see an effect. */
interface Case {
  readonly setting: Setting;
  readonly place: Place | undefined;
  readonly site: Site;
}

const SELECTED = SETTINGS.filter(({ name }) => new RegExp(process.env['SETTINGS'] ?? '').test(name));

describeNeeding(PREREQUISITES, hasPrerequisites)('a setting is enforced or reported', function () {
  this.timeout(3 * PATIENCE_MS);
  const gateway = new SiteGateway();
  const findings = new Map<Setting, string[]>(SELECTED.map((setting) => [setting, []]));
  let conditions: readonly Condition[];

  function addCase(setting: Setting, place: Place | undefined): Case {
    const { pods, prepare, attach, parameters, value, base } = setting;
    const site = gateway.addSite({
      kinds: kindsAt(setting, place ?? 'gateway'),
      isSplit: pods !== undefined,
      isInListenerSet: place === 'parent' || place === 'set',
    });
    if (pods) site.services[site.name] = [...pods];
    prepare?.(site);
    if (place === 'class') site.useOwnClass(parameters);
    else if (place && attach) attach(site);
    else setPolicy(site, setting, place ?? 'gateway', place ? value : base);
    return { setting, place, site };
  }

  function isNamed({ name }: Site, listener: Kind): boolean {
    return conditions.some(
      (one) =>
        ['HTTPOnly', 'ClientCertificateNotRequired'].includes(one.type) &&
        one.object.endsWith(` ${name}`) &&
        (one.listener === listener || new RegExp(`listeners? .*\\b${listener}\\b`).test(one.message)),
    );
  }

  async function findingOf(
    { setting, place, site }: Case,
    kind: Kind,
    release: () => void,
  ): Promise<string | undefined> {
    const expectsEffect = place !== undefined && !setting.except.includes(kind);
    const cell = new Cell({ gateway, site, kind, expectsEffect, client: setting.client ?? {}, release });
    try {
      if ((await setting.probe(cell)) !== expectsEffect)
        return expectsEffect ? 'no effect' : 'an unexpected effect';
    } catch (error) {
      return messageOf(error);
    } finally {
      cell.close();
    }
    // The gateway takes no part in a passthrough handshake, so nobody expects it to check certificates there.
    const isExempt = setting.attach !== undefined && kind === 'passthrough';
    const needsReport = place && setting.isReported === true && isStream(kind) && !isExempt;
    return needsReport && !isNamed(site, kind) ? 'no condition names the listener' : undefined;
  }

  before(async () => {
    await gateway.start(1);
    const cases = SELECTED.flatMap((setting) =>
      [undefined, ...setting.places].map((place) => addCase(setting, place)),
    );
    conditions = await gateway.apply();
    expect(faultsAmong(conditions)).to.deep.equal([]);
    for (const { setting, site } of cases) setting.later?.(site);
    await gateway.apply();
    const tasks = cases.flatMap((one) =>
      one.site.kinds.map((kind) => async (release: () => void) => {
        const finding = await findingOf(one, kind, release);
        if (finding !== undefined)
          findings.get(one.setting)?.push(`${kind} at ${one.place ?? 'no place'}: ${finding}`);
      }),
    );
    await inParallel(24, tasks);
  });

  after(() => gateway.stop());

  for (const setting of SELECTED)
    it(setting.name, () => {
      expect(findings.get(setting)?.toSorted()).to.deep.equal([]);
    });
});
