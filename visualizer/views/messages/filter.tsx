/** A toolbar that selects the message types to display. Single types are folded away at first. */
import { useState } from 'preact/hooks';
import { formatMessageType } from '../../../protocol/cluster/raft-names.ts';
import { ROUTINE_MESSAGES } from '../../../protocol/district/events/routine-messages.ts';
import {
  isTypeShown,
  MESSAGE_KINDS,
  selectAllExcept,
  selectOnly,
  type TypeSelection,
  toggleTypes,
} from './type-selection.ts';

interface Props {
  readonly counts: ReadonlyMap<string, number>;
  readonly selection: TypeSelection;
  readonly onChange: (selection: TypeSelection) => void;
}

export const MessageFilter = ({ counts, selection, onChange }: Props) => {
  const [isExpanded, setExpanded] = useState(false);
  const isShown = (type: string) => isTypeShown(selection, type);
  return (
    <div class="messages-filter" role="toolbar" aria-label="Message types">
      {Object.entries(MESSAGE_KINDS).map(([kind, types]) => (
        <button
          key={kind}
          type="button"
          class="filter"
          aria-pressed={types.every(isShown) || (types.some(isShown) && 'mixed')}
          title={types.map(formatMessageType).join(', ')}
          onClick={() => onChange(toggleTypes(selection, types))}
        >
          {kind}
        </button>
      ))}
      <span class="bar" />
      <button
        type="button"
        class="filter"
        aria-expanded={isExpanded}
        onClick={() => setExpanded(!isExpanded)}
      >
        More filters <span aria-hidden="true">{isExpanded ? '▴' : '▾'}</span>
      </button>
      {isExpanded && <TypeFilters counts={counts} selection={selection} onChange={onChange} />}
    </div>
  );
};

const TypeFilters = ({ counts, selection, onChange }: Props) => (
  <>
    <button
      type="button"
      class="filter"
      title="Show all messages except heartbeats, clock synchronisation and periodic reports"
      onClick={() => onChange(selectAllExcept(ROUTINE_MESSAGES))}
    >
      Hide routine
    </button>
    <button type="button" class="filter" onClick={() => onChange(selectAllExcept([]))}>
      All
    </button>
    <span class="bar" />
    {[...counts.keys()].sort().map((type) => (
      <button
        key={type}
        type="button"
        class="filter"
        aria-pressed={isTypeShown(selection, type)}
        title="Double-click to show only this type"
        onClick={() => onChange(toggleTypes(selection, [type]))}
        onDblClick={() => onChange(selectOnly([type]))}
      >
        {formatMessageType(type)} <span class="faint">{counts.get(type)}</span>
      </button>
    ))}
  </>
);
