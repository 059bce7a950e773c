import { EpollWire } from '../../../../src/engine/wire/epoll/epoll-wire.js';
import { hasEpoll } from '../../../../src/engine/wire/epoll/system-calls.js';
import { wireAddressContract } from '../../../support/wire-address-contract.js';
import { wireBatchContract } from '../../../support/wire-batch-contract.js';
import { wireContract } from '../../../support/wire-contract.js';
import { wireTlsClientContract } from '../../../support/wire-tls-client-contract.js';
import { wireTlsServerContract } from '../../../support/wire-tls-server-contract.js';

for (const contract of [
  wireContract,
  wireBatchContract,
  wireAddressContract,
  wireTlsServerContract,
  wireTlsClientContract,
]) {
  if (hasEpoll()) contract('epoll', (report) => new EpollWire(report));
}
