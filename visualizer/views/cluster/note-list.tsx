/** Lists notable events up to the displayed time, newest first. Clicking an event seeks to it. */

import type { NoteKind } from '../../model/district-view.ts';
import { formatNote } from '../../model/notes.ts';
import { defineListChoice } from '../../sources/page-address.ts';
import { formatTimestamp } from '../../view-model/format.ts';
import type { PlaybackFrame, ViewModel } from '../../view-model/view-model.ts';

/** Maximum number of events to display. */
const MAX_DISPLAYED_NOTES = 120;

const KINDS: readonly (readonly [kind: NoteKind, symbol: string, label: string])[] = [
  ['election', '★', 'election'],
  ['view', '◎', 'membership'],
  ['process', '⚙', 'process'],
  ['fault', '✕', 'fault'],
  ['plan', '≡', 'command'],
  ['trouble', '!', 'problem'],
];

const hiddenKinds = defineListChoice('hiddenNotes');

export const NoteList = ({ model, playback }: { model: ViewModel; playback: PlaybackFrame }) => {
  const hidden = new Set(hiddenKinds.value);
  const { t, district } = playback;
  const notes = district.notes.filter(({ kind }) => !hidden.has(kind)).slice(-MAX_DISPLAYED_NOTES);
  const toggle = (kind: NoteKind) => {
    const next = new Set(hidden);
    if (!next.delete(kind)) next.add(kind);
    hiddenKinds.value = [...next];
  };
  return (
    <section class="list" aria-label="Events">
      <header>
        <h2>Events</h2>
        <div class="filters">
          {KINDS.map(([kind, symbol, label]) => (
            <button
              key={kind}
              type="button"
              class="filter"
              aria-pressed={!hidden.has(kind)}
              onClick={() => toggle(kind)}
            >
              <span aria-hidden="true">{symbol}</span> {label}
            </button>
          ))}
        </div>
      </header>
      {notes.length === 0 ? (
        <p class="empty">Elections, faults and commands of the selected kinds appear here.</p>
      ) : (
        <ol class="scrolled">
          {notes.toReversed().map((note) => (
            <li key={`${note.t} ${note.text}`} class={`note ${note.kind}`}>
              <button type="button" class="plain" onClick={() => model.pause(note.t)}>
                <time title={`${Math.round(t - note.t)} ms before the displayed time`}>
                  {formatTimestamp(note.t)}
                </time>
                <span class="sign" aria-hidden="true">
                  {KINDS.find(([kind]) => kind === note.kind)?.[1]}
                </span>
                <span class="text">{formatNote(note)}</span>
                {note.by > 1 && !note.reporters && <span class="faint">× {note.by}</span>}
              </button>
            </li>
          ))}
        </ol>
      )}
    </section>
  );
};
