import type { ComponentChildren, VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';

import { submitToQuery } from '../data/location.js';

interface FormProps {
  readonly query: URLSearchParams;
  readonly class?: string;
  /** Called for each submission, also if the address stays the same. */
  readonly onSubmit?: () => void;
  readonly children: ComponentChildren;
}

/** A form whose fields are parameters of the address. They follow it after Back and after a link. */
export function QueryForm({ query, class: style = 'fields', onSubmit, children }: FormProps): VNode {
  const form = useRef<HTMLFormElement>(null);
  useLayoutEffect(() => {
    // A field without a parameter returns to its default.
    form.current?.reset();
    for (const [name, value] of query) {
      const field = form.current?.elements.namedItem(name);
      if (field && 'value' in field) field.value = value;
    }
  }, [query]);
  return (
    <form
      ref={form}
      class={style}
      onSubmit={(event) => {
        submitToQuery(event);
        onSubmit?.();
      }}
    >
      {children}
    </form>
  );
}
