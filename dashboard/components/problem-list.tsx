import type { VNode } from 'preact';
import { useState } from 'preact/hooks';

import { countText } from '../../src/tools/management/api/format.js';
import type { Problem } from '../../src/tools/management/api/overview.js';
import { ObjectName } from './parts.js';

const SHOWN_AT_FIRST = 4;

export function ProblemList({ problems, total }: { problems: readonly Problem[]; total: number }): VNode {
  const [isExpanded, setExpanded] = useState(false);
  return (
    <section class="card problems" aria-label="Problems">
      <h2>{countText(total, 'problem')}</h2>
      <ul>
        {(isExpanded ? problems : problems.slice(0, SHOWN_AT_FIRST)).map(
          ({ severity, subject, cause, fix, replicas }, i) => (
            <li key={i}>
              <span class={`badge ${severity}`}>{severity}</span>
              <ObjectName id={subject} />
              <div>
                <p>{cause}</p>
                <p class="muted">
                  <b>Fix:</b> {fix} {replicas && `Reported by ${replicas.join(', ')}.`}
                </p>
              </div>
            </li>
          ),
        )}
      </ul>
      {problems.length > SHOWN_AT_FIRST && (
        <button
          aria-expanded={isExpanded}
          onClick={() => {
            setExpanded(!isExpanded);
          }}
        >
          {isExpanded
            ? 'Show fewer'
            : `Show ${total > problems.length ? 'the first' : 'all'} ${problems.length}`}
        </button>
      )}
    </section>
  );
}
