import { wireFactories } from '../../../../src/engine/wire/select-wire.js';
import { wireAddressContract } from '../../../support/wire-address-contract.js';
import { wireBatchContract } from '../../../support/wire-batch-contract.js';
import { wireContract } from '../../../support/wire-contract.js';
import { wireTlsClientContract } from '../../../support/wire-tls-client-contract.js';
import { wireTlsContextContract } from '../../../support/wire-tls-context-contract.js';
import { wireTlsServerContract } from '../../../support/wire-tls-server-contract.js';
import { WIRE_NAMES } from '../../../support/wires.js';

for (const contract of [
  wireContract,
  wireBatchContract,
  wireAddressContract,
  wireTlsServerContract,
  wireTlsContextContract,
  wireTlsClientContract,
]) {
  for (const name of WIRE_NAMES) contract(name, wireFactories()[name]);
}
