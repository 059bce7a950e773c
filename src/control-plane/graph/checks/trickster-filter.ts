import { aboutField } from '../../../shared/causes/problem-message.js';
import { notExactlyOne } from '../../../controls/schema-parts.js';
import { FILTER_SOURCE_FIELDS, type TricksterFilter } from '../../apis/policy/trickster-filter.js';
import { describeUnreadable } from '../nodes/unsupported-fields.js';
import type { PolicyCheck } from './checked.js';

export function checkTricksterFilter(filter: TricksterFilter): PolicyCheck {
  const [problem] = notExactlyOne('spec', filter.spec, FILTER_SOURCE_FIELDS);
  return { fault: describeUnreadable(filter) ?? (problem && aboutField(problem.path, problem.message)) };
}
