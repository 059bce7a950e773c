import type { TSchema } from '@sinclair/typebox';
import { expect } from 'chai';

import { someCrdLacks } from '../../../../src/control-plane/apis/policy/traffic/later-fields.js';
import {
  ACCESS_CONTROL_FIELDS,
  TricksterTrafficPolicySchema,
} from '../../../../src/control-plane/apis/policy/traffic/trickster-traffic-policy.js';
import type { SchemaNode } from '../../../../src/control-plane/apis/validation/schema-node.js';

function fieldsBelow({ properties = {} }: SchemaNode, path: string): readonly string[] {
  return Object.entries(properties).flatMap(([name, child]) => [
    `${path}.${name}`,
    ...fieldsBelow(child, `${path}.${name}`),
  ]);
}

describe('the fields that an older CRD of traffic policies can prune', () => {
  it('include every field that was added to an access control', () => {
    const spec: TSchema = TricksterTrafficPolicySchema.properties.spec;
    const original = fieldsBelow(spec, 'spec').filter(
      (field) => ACCESS_CONTROL_FIELDS.includes(field.split('.')[1] ?? '') && !someCrdLacks(field),
    );
    expect(original).to.include('spec.waf.mode').and.not.to.include('spec.authentication.oidc');
    expect(
      original.length,
      'add a new field to LATER_FIELDS, or count it here if its parent is new as well',
    ).to.equal(163);
  });

  it('include no key of a map', () => {
    expect(someCrdLacks('spec.authentication.oidc.authorizationParameters.prompt')).to.equal(false);
  });
});
