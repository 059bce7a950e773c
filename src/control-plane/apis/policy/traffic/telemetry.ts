import { Type } from '@sinclair/typebox';

import { flag } from '../../../../controls/schema-parts.js';

/** What is recorded of requests, where the operator has it recorded at all. */
export const telemetry = Type.Optional(
  Type.Object(
    {
      accessLog: flag('Whether requests are written to the access log. Defaults to true.'),
      tracing: flag('Whether requests are traced. Defaults to true.'),
      trustIncomingSpan: flag("Whether the client's trace is continued. Defaults to true."),
    },
    {
      description:
        'Logging and tracing of requests. accessLog and tracing require optional_telemetry: true on the class.',
    },
  ),
);
