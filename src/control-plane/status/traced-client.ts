import { passSpans, type SpanConsumer } from '../../shared/telemetry/tracing/pass-spans.js';
import type { Clock } from '../../shared/util/async/clock.js';
import { messageOf } from '../../shared/util/errors.js';
import type { StatusWriterOptions } from './status-write.js';

type Client = StatusWriterOptions['client'];

/** Wraps the client so that each status write is traced while tracing is enabled. */
export function tracedClient(client: Client, clock: Clock, consumer: SpanConsumer): Client {
  return {
    recovered$: client.recovered$,
    get: (path, signal) => client.get(path, signal),
    replace: async (path, body, signal) => {
      const exportSpans = consumer();
      if (!exportSpans) return client.replace(path, body, signal);
      const startMs = clock.now();
      const notify = (failure?: string): void => {
        exportSpans(
          passSpans({
            name: 'kgw.status',
            startMs,
            endMs: clock.now(),
            attributes: { 'url.path': path },
            ...(failure !== undefined && { failure }),
          }),
        );
      };
      try {
        const stored = await client.replace(path, body, signal);
        notify();
        return stored;
      } catch (error) {
        notify(messageOf(error));
        throw error;
      }
    },
  };
}
