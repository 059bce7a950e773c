import { transportFactories } from '../../../../src/engine/transport/select-transport.js';
import { transportAddressContract } from '../../../support/transport-address-contract.js';
import { transportBatchContract } from '../../../support/transport-batch-contract.js';
import { transportContract } from '../../../support/transport-contract.js';
import { transportTlsClientContract } from '../../../support/transport-tls-client-contract.js';
import { transportTlsContextContract } from '../../../support/transport-tls-context-contract.js';
import { transportTlsServerContract } from '../../../support/transport-tls-server-contract.js';
import { TRANSPORT_NAMES } from '../../../support/transports.js';

for (const contract of [
  transportContract,
  transportBatchContract,
  transportAddressContract,
  transportTlsServerContract,
  transportTlsContextContract,
  transportTlsClientContract,
]) {
  for (const name of TRANSPORT_NAMES) contract(name, transportFactories()[name]);
}
