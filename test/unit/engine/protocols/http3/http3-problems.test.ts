import { expect } from 'chai';
import {
  HTTP3_UNAVAILABLE,
  logHttp3Problems,
} from '../../../../../src/engine/runtime/data-plane/http3-problems.js';
import { BusNode } from '../../../../../src/engine/base/threads/message-bus.js';
import { workerBusOf } from '../../../../support/linked-buses.js';
import { RecordingLogger } from '../../../../support/recording-logger.js';

describe('logHttp3Problems', () => {
  it('logs a problem once, however many workers, listeners and revisions report it', () => {
    const main = new BusNode();
    const { logger, messages } = new RecordingLogger();
    logHttp3Problems(main, logger);
    for (const listener of ['a', 'b', 'a'])
      workerBusOf(main).publish(HTTP3_UNAVAILABLE, { listener, problem: 'no QUIC' });
    expect(messages).to.eql(['HTTP/3 is unavailable, serving TCP only']);
  });
});
