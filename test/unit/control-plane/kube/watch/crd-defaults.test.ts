import { expect } from 'chai';

import { lastValueFrom, of } from 'rxjs';

import type { KubernetesObject } from '../../../../../src/control-plane/apis/meta.js';
import { parseObject } from '../../../../../src/control-plane/apis/validate.js';
import {
  withUnknownValues,
  withoutCrdDefaults,
} from '../../../../../src/control-plane/kube/watch/crd-defaults.js';
import { recordingLogger } from '../../../../support/kube/objects.js';

const SERVED = { group: 'gateway.networking.k8s.io', version: 'v1', plural: 'gateways', namespaced: true };
const object = (properties: object) => ({ type: 'object', properties });
const NEW_FIELDS = {
  audience: { type: 'string', default: 'Everybody' },
  limits: { ...object({ mode: { type: 'string', default: 'Off' } }), default: {} },
};
const CRD = {
  spec: {
    versions: [
      {
        name: 'v1',
        schema: { openAPIV3Schema: object({ spec: object({ listeners: { items: object(NEW_FIELDS) } }) }) },
      },
    ],
  },
};

/** The fields of a Gateway that count as set by its author. */
async function authored(listener: object, get: () => Promise<unknown>, managed?: object): Promise<unknown> {
  const fieldsV1 = { 'f:spec': { 'f:listeners': { 'k:{"name":"http"}': { '.': {}, ...managed } } } };
  const raw = {
    metadata: { name: 'edge', namespace: 'infra', ...(managed && { managedFields: [{ fieldsV1 }] }) },
    spec: { gatewayClassName: 'lab', listeners: [{ name: 'http', port: 80, protocol: 'HTTP', ...listener }] },
  };
  const parsed = parseObject('Gateway', raw);
  if (!('object' in parsed)) throw new Error('the Gateway is invalid');
  const gateway: KubernetesObject = withUnknownValues(parsed.object, raw);
  const snapshots$ = of(new Map([['infra/edge', gateway]]));
  const options = { served: SERVED, client: { get }, logger: recordingLogger([]) };
  const snapshot = await lastValueFrom(snapshots$.pipe(withoutCrdDefaults(options)), {
    defaultValue: undefined,
  });
  return snapshot?.get('infra/edge')?.unsupportedFields;
}

describe('unknown fields after a CRD upgrade', () => {
  const readable = () => Promise.resolve(CRD);
  const unreadable = () => Promise.reject(new Error('connection refused'));
  const AUDIENCE = ['spec.listeners[0].audience'];

  it('a default that the API server filled in does not count, nested defaults included', async () => {
    expect(await authored({ audience: 'Everybody', limits: { mode: 'Off' } }, readable)).to.deep.equal([]);
  });

  it('any other value counts, also when a webhook set it and no manager owns it', async () => {
    expect(await authored({ audience: 'Staff' }, readable, {})).to.deep.equal(AUDIENCE);
  });

  it('without the CRD, a field counts unless managedFields shows that nobody wrote it', async () => {
    expect(await authored({ audience: 'Everybody' }, unreadable, { 'f:port': {} })).to.deep.equal([]);
    expect(await authored({ audience: 'Staff' }, unreadable, { 'f:audience': {} })).to.deep.equal(AUDIENCE);
    expect(await authored({ audience: 'Staff' }, unreadable)).to.deep.equal(AUDIENCE);
  });

  it('the CRD is not read for an object without unknown fields', async () => {
    let reads = 0;
    await authored({}, () => Promise.resolve(reads++));
    expect(reads).to.equal(0);
    await authored({ audience: 'Staff' }, () => Promise.resolve(reads++));
    expect(reads).to.equal(1);
  });
});
