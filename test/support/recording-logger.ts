import { pino } from 'pino';

/** A real logger whose messages a test can read. */
export class RecordingLogger {
  readonly messages: string[] = [];
  readonly logger = pino(
    { level: 'info' },
    { write: (line: string) => this.messages.push((JSON.parse(line) as { msg: string }).msg) },
  );
}
