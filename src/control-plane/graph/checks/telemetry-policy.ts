import { aboutField, atField, type Message } from '../../../shared/causes/problem-message.js';
import type { TelemetryPolicy, TracingSpec } from '../../apis/gateway/telemetry-policy.js';
import { isUnsupported, writtenValue } from '../../apis/unsupported-value.js';
import type { PolicyCheck } from './checked.js';

const FIELD_OF_SOURCE = { Header: 'headerName', Literal: 'literalValue', Attribute: 'attributeKey' } as const;

export function checkTelemetryPolicy({ spec: { tracing } }: TelemetryPolicy): PolicyCheck {
  return {
    fault: tracing
      ? (findModeFault(tracing) ?? findRateFault(tracing) ?? findAttributeFault(tracing))
      : aboutField('spec.tracing', 'is required'),
  };
}

function findModeFault({ mode, provider, parentBasedSampling }: TracingSpec): Message | undefined {
  const newer = [mode, parentBasedSampling?.mode].find(isUnsupported);
  if (newer !== undefined) return atField('spec.tracing', `mode "${writtenValue(newer)}" is not supported`);
  return (mode === 'Enabled') === (provider !== undefined)
    ? undefined
    : aboutField('spec.tracing.provider', 'must be set if and only if the mode is Enabled');
}

function findRateFault({ samplingRate, parentBasedSampling }: TracingSpec): Message | undefined {
  const isTooHigh = [samplingRate, parentBasedSampling?.samplingRate].some(
    (rate) => rate && rate.numerator > rate.denominator,
  );
  return isTooHigh
    ? atField('spec.tracing', 'the numerator of a samplingRate is greater than its denominator')
    : undefined;
}

function findAttributeFault({ attributes = [] }: TracingSpec): Message | undefined {
  for (const [index, attribute] of attributes.entries()) {
    const { sourceType } = attribute;
    const field = `spec.tracing.attributes[${index}]`;
    if (isUnsupported(sourceType))
      return atField(field, `sourceType "${writtenValue(sourceType)}" is not supported`);
    if (attribute[FIELD_OF_SOURCE[sourceType]] === undefined)
      return atField(field, `sourceType ${sourceType} needs ${FIELD_OF_SOURCE[sourceType]}`);
  }
  return undefined;
}
