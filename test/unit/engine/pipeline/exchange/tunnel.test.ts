import { expect } from 'chai';
import { joinEnds, type TunnelEnd } from '../../../../../src/engine/pipeline/exchange/tunnel.js';
import { FAILED, PENDING } from '../../../../../src/engine/transport/transport.js';
import { FakeConnection } from '../../../../support/engine/fake-connection.js';

/** An end whose codec notes what it hears. */
function tunnelEnd(): TunnelEnd & { readonly connection: FakeConnection; readonly received: string[] } {
  const received: string[] = [];
  const connection = new FakeConnection();
  connection.readInto(Buffer.alloc(64));
  const record = (what: string) => () => void received.push(what);
  const codec = {
    onConnect: record('connect'),
    onSecure: record('secure'),
    onRead: record('read'),
    onEnd: record('end'),
    onDrain: record('drain'),
    onClose: record('close'),
    holdReading: record('hold reading'),
    awaitDrain: record('await drain'),
  };
  return { connection, codec, received };
}

describe('joinEnds', () => {
  it('passes bytes by the codecs and counts them', () => {
    const client = tunnelEnd();
    const backend = tunnelEnd();
    const bytes = joinEnds(client, backend);
    client.connection.receive('question');
    backend.connection.receive('answer');
    backend.connection.receive('s');
    expect(backend.connection.writes).to.deep.equal(['question']);
    expect(client.connection.writes).to.deep.equal(['answer', 's']);
    expect([...bytes]).to.deep.equal([8, 7]);
    expect([...client.received, ...backend.received]).to.deep.equal([]);
  });

  it('tells both codecs when bytes are not taken', () => {
    const client = tunnelEnd();
    const backend = tunnelEnd();
    joinEnds(client, backend);
    backend.connection.outcome = PENDING;
    client.connection.receive('?');
    expect(client.received).to.deep.equal(['hold reading']);
    expect(backend.received).to.deep.equal(['await drain']);
  });

  it('leaves everything else to the codecs', () => {
    const client = tunnelEnd();
    const backend = tunnelEnd();
    joinEnds(client, backend);
    backend.connection.outcome = FAILED;
    client.connection.receive('?');
    backend.connection.handler.onDrain();
    backend.connection.handler.onEnd();
    backend.connection.handler.onClose(undefined);
    expect(backend.received).to.deep.equal(['drain', 'end', 'close']);
    expect(client.received).to.deep.equal([]);
  });
});
