import { Type } from '@sinclair/typebox';
import { Value } from '@sinclair/typebox/value';
import { expect } from 'chai';

import { classControlsOf } from '../../../src/control-plane/graph/nodes/class-controls.js';
import type { TrafficSettings } from '../../../src/control-plane/graph/policies/trickster-traffic/traffic-settings.js';
import { toPolicyControls } from '../../../src/control-plane/translation/access-controls.js';
import { UpstreamNames } from '../../../src/control-plane/translation/upstream-request.js';
import type { BodyLimit } from '../../../src/controls/body-limit/config.js';
import {
  configSection,
  type ControlDefinition,
  defineControl,
  policyField,
  policySchemas,
  sectionSchemas,
} from '../../../src/controls/control-definition.js';
import { CONTROLS } from '../../../src/controls/definitions.js';
import { readControls } from '../../../src/options/access-controls/configured-controls.js';
import { section, value } from '../../../src/shared/formats/options/fields.js';
import { integerWithin } from '../../../src/shared/formats/options/readers.js';

const toQuota = (key: string, kilobytes: number): BodyLimit => ({
  key,
  type: 'body-limit',
  maxBytes: kilobytes * 1000,
});

const quota = defineControl({
  stage: 'access',
  types: {},
  policy: policyField({
    field: 'quota',
    schema: Type.Optional(Type.Object({ kilobytes: Type.Integer() })),
    publicFields: ['quota.kilobytes'],
    build: ({ kilobytes }, { id }) => [toQuota(`quota/${id}`, kilobytes)],
  }),
  config: configSection({
    section: 'quotas',
    entry: section({ kilobytes: value(integerWithin(1, 9), { meaning: 'The quota.' }) }, (given) => given),
    parameter: { name: 'quota_name', field: 'quotaName', meaning: 'The quota of the class.' },
    build: ({ kilobytes }, { key }) => toQuota(key, kilobytes),
  }),
});

describe('a control that is defined once', () => {
  const controls = [...CONTROLS, quota];

  it('is a field of policies, and runs in its stage', () => {
    const schema = Type.Object(policySchemas(controls, ['access']));
    expect(Value.Check(schema, { quota: { kilobytes: 'two' } })).to.equal(false);
    const spec = Value.Decode(schema, { quota: { kilobytes: 2 } });
    const settings: TrafficSettings = { answer: {}, ...(spec.quota && { quota: spec.quota }) };
    const upstreams = new UpstreamNames({ routingMode: 'endpoint' });
    expect(
      toPolicyControls(
        { id: 'shop/uploads', settings },
        { stage: 'access', upstreams, keepsPath: false },
        controls,
      ),
    ).to.deep.equal([{ key: 'quota/shop/uploads', type: 'body-limit', maxBytes: 2000 }]);
  });

  it('is a section of the configuration file', () => {
    const schema = Type.Object(sectionSchemas(controls));
    const decode = (kilobytes: string) =>
      Value.Decode(schema, Value.Default(schema, { quotas: { small: { kilobytes } } }));
    expect(() => decode('10')).to.throw();
    expect([...readControls(decode('3'), new Map(), controls).controls.values()]).to.deep.equal([
      { key: 'quotas/small', type: 'body-limit', maxBytes: 3000 },
    ]);
  });

  it('is a class parameter, ordered by its stage', () => {
    const parameters = classControlsOf(controls).map(({ parameter }) => parameter);
    const ordered = ['authenticator_name', 'waf_name', 'quota_name', 'req_rewriter_name', 'rule_name'];
    expect(parameters.slice(-ordered.length)).to.deep.equal(ordered);
  });
});

describe('the registry of controls', () => {
  it('uses no field, section or parameter twice', () => {
    const names = CONTROLS.flatMap(({ policy, config }: ControlDefinition) => [
      ...(policy ? [policy.field] : []),
      ...(config ? [config.section, config.parameter.name, config.parameter.field] : []),
    ]);
    expect(names).to.deep.equal([...new Set(names)]);
  });
});
