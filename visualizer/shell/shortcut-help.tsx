/** The list of the keyboard shortcuts that the page has. `?` opens it, and Escape closes it. */
import { useEffect, useRef } from 'preact/hooks';
import type { Shortcut } from './keyboard-shortcuts.ts';

export const ShortcutHelp = ({ shortcuts }: { shortcuts: readonly Shortcut[] }) => {
  const details = useRef<HTMLDetailsElement>(null);
  // The document gets a key before the window, whose shortcuts skip an event that was handled.
  useEffect(() => {
    const onKeyDown = (event: KeyboardEvent) => {
      const help = details.current;
      if (!help || event.key !== (help.open ? 'Escape' : '?')) return;
      event.preventDefault();
      help.open = !help.open;
    };
    document.addEventListener('keydown', onKeyDown);
    return () => document.removeEventListener('keydown', onKeyDown);
  }, []);
  return (
    <details class="help" ref={details}>
      <summary title="Keyboard shortcuts">?</summary>
      <dl>
        {shortcuts.map(([key, meaning]) => (
          <div key={key} class="help-row">
            <dt>{key}</dt>
            <dd>{meaning}</dd>
          </div>
        ))}
      </dl>
    </details>
  );
};
