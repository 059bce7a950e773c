import { useState } from 'preact/hooks';

export type Theme = 'light' | 'dark';

const KEY = 'trickster-theme';

/** The system's theme until the user chooses one. */
export function useTheme(): readonly [Theme, () => void] {
  const [theme, setTheme] = useState<Theme>(() => {
    const stored = localStorage.getItem(KEY);
    const isDark = stored ? stored === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
    return isDark ? 'dark' : 'light';
  });
  // Set while rendering, because charts read their colors from the style sheet in their effects.
  document.documentElement.dataset['theme'] = theme;
  const toggle = (): void => {
    const next = theme === 'dark' ? 'light' : 'dark';
    localStorage.setItem(KEY, next);
    setTheme(next);
  };
  return [theme, toggle];
}
