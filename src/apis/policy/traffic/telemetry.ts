import { Type } from '@sinclair/typebox';

import { flag } from './authentication/fields.js';

/** What is recorded of requests, where the operator has it recorded at all. */
export const telemetry = Type.Optional(
  Type.Object(
    {
      accessLog: flag('Whether requests are in the access log; true when omitted.'),
      tracing: flag('Whether they are traced; true when omitted.'),
      trustIncomingSpan: flag('Whether the trace of a client is continued; true when omitted.'),
    },
    {
      description:
        'What is recorded of requests. accessLog and tracing count where the class has optional_telemetry: true.',
    },
  ),
);
