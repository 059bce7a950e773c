import { aboutField } from '../../../shared/causes/problem-message.js';
import { notExactlyOne } from '../../../controls/schema-parts.js';
import { FILTER_SOURCE_FIELDS, type TricksterFilter } from '../../apis/policy/trickster-filter.js';
import { describeUnsupported, unknownFields } from '../nodes/unsupported-fields.js';
import type { PolicyCheck } from './checked.js';

export function checkTricksterFilter(filter: TricksterFilter): PolicyCheck {
  const unknown = unknownFields(filter);
  if (unknown.length > 0) return { fault: describeUnsupported(unknown) };
  const [problem] = notExactlyOne('spec', filter.spec, FILTER_SOURCE_FIELDS);
  return { fault: problem && aboutField(problem.path, problem.message) };
}
