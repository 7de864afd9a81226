/**
 * The colour theme: dark, light, or the system default. The user's choice is saved in
 * `localStorage`.
 */
import { signal } from '@preact/signals';

export type Theme = 'auto' | 'light' | 'dark';

const STORAGE_KEY = 'greenwave-theme';
const THEMES: readonly Theme[] = ['auto', 'light', 'dark'];

export const theme = signal<Theme>('auto');

const setTheme = (next: Theme): void => {
  theme.value = next;
  document.documentElement.dataset['theme'] = next;
};

export const applyTheme = (): void => {
  const stored = localStorage.getItem(STORAGE_KEY);
  setTheme(THEMES.find((candidate) => candidate === stored) ?? 'auto');
};

export const cycleTheme = (): void => {
  setTheme(THEMES[(THEMES.indexOf(theme.value) + 1) % THEMES.length] ?? 'auto');
  localStorage.setItem(STORAGE_KEY, theme.value);
};
