import type { VNode } from 'preact';
import { useRef, useState } from 'preact/hooks';

const CONFIRMATION_MS = 2_000;

/** YAML to paste, with a Copy button. `isLine` makes the box compact. */
export function Yaml({ text, isLine = false }: { text: string; isLine?: boolean }): VNode {
  const block = useRef<HTMLPreElement>(null);
  const [label, setLabel] = useState('Copy');
  const copy = async (): Promise<void> => {
    try {
      await navigator.clipboard.writeText(text);
      setLabel('Copied');
    } catch {
      // Over plain HTTP, browsers allow the clipboard only on localhost.
      if (block.current) getSelection()?.selectAllChildren(block.current);
      setLabel('Press Ctrl+C');
    }
    setTimeout(() => {
      setLabel('Copy');
    }, CONFIRMATION_MS);
  };
  return (
    <div class={isLine ? 'yaml line' : 'yaml'}>
      <pre ref={block} class="mono">
        {text}
      </pre>
      <button onClick={() => void copy()}>{label}</button>
    </div>
  );
}
