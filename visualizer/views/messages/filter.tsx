/** A toolbar that selects the message types to display. */
import type { Signal } from '@preact/signals';
import { useState } from 'preact/hooks';

interface Props {
  readonly counts: ReadonlyMap<string, number>;
  readonly hidden: Signal<ReadonlySet<string>>;
  /** The message types that are hidden by default. */
  readonly routine: readonly string[];
}

export const MessageFilter = ({ counts, hidden, routine }: Props) => {
  const types = [...counts.keys()].sort();
  const [isExpanded, setExpanded] = useState(false);
  const isHidden = (type: string) => hidden.value.has(type);
  const toggle = (type: string) => {
    const next = new Set(hidden.value);
    if (!next.delete(type)) next.add(type);
    hidden.value = next;
  };
  const showOnly = (type: string) => {
    hidden.value = new Set([...routine, ...types].filter((other) => other !== type));
  };
  return (
    <div
      class={`messages-filter ${isExpanded ? 'expanded' : ''}`}
      role="toolbar"
      aria-label="Message types"
    >
      <button
        type="button"
        class="filter"
        title="Show all messages except heartbeats and clock synchronisation"
        onClick={() => {
          hidden.value = new Set(routine);
        }}
      >
        Hide routine
      </button>
      <button
        type="button"
        class="filter"
        onClick={() => {
          hidden.value = new Set();
        }}
      >
        All
      </button>
      <span class="bar" />
      <button
        type="button"
        class="filter expand"
        aria-expanded={isExpanded}
        onClick={() => setExpanded(!isExpanded)}
      >
        {types.filter((type) => !isHidden(type)).length} of {types.length} types{' '}
        {isExpanded ? '▴' : '▾'}
      </button>
      {types.map((type) => (
        <button
          key={type}
          type="button"
          class="filter"
          aria-pressed={!isHidden(type)}
          title="Double-click to show only this type"
          onClick={() => toggle(type)}
          onDblClick={() => showOnly(type)}
        >
          {type} <span class="faint">{counts.get(type)}</span>
        </button>
      ))}
    </div>
  );
};
