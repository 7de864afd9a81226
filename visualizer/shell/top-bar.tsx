/**
 * The top bar: a summary of the district, its nodes and its leader, followed by the source menu,
 * the theme switch and the list of keyboard shortcuts.
 */

import { LogError } from '../../integrations/event-log/log-error.ts';
import { Icon } from '../elements/icon.tsx';
import { leaderOf, listActiveOrders } from '../model/district-view.ts';
import { districts, isDistrictName } from '../sources/districts.ts';
import { openEventLogs } from '../sources/event-log-source.ts';
import { decodeJournal, FILE_BYTES_MAX, FileSource, parseJournal } from '../sources/file-source.ts';
import { parseSimulationQuery } from '../sources/simulation-link.ts';
import type { Source } from '../sources/source.ts';
import { isServedLive, resolveLiveAddress, type SourceAddress } from '../sources/source-address.ts';
import type { ViewModel } from '../view-model/view-model.ts';
import { SHORTCUTS } from './keyboard-shortcuts.ts';
import { panes } from './panes.tsx';
import { cycleTheme, theme } from './theme.ts';

interface Props {
  readonly model: ViewModel;
  readonly onNavigate: (address: SourceAddress) => void;
  readonly onOpen: (source: Source) => void;
}

export const TopBar = ({ model, onNavigate, onOpen }: Props) => (
  <header class="top-bar">
    <h1>
      <svg viewBox="0 0 32 20" width="32" height="20" aria-hidden="true">
        <path d="M2 13c4-12 9-12 14 0s10 10 14 0" />
      </svg>
      Greenwave
    </h1>
    <Summary model={model} />
    <span class="room" />
    <SourceMenu model={model} onNavigate={onNavigate} onOpen={onOpen} />
    <button
      type="button"
      title={`Theme: ${theme.value}`}
      aria-label={`Theme: ${theme.value}`}
      onClick={cycleTheme}
    >
      <Icon name={theme.value} />
    </button>
    <details class="help">
      <summary title="Keyboard shortcuts">?</summary>
      <dl>
        {SHORTCUTS.map(([key, meaning]) => (
          <div key={key} class="help-row">
            <dt>{key}</dt>
            <dd>{meaning}</dd>
          </div>
        ))}
      </dl>
    </details>
  </header>
);

/**
 * Maximum number of overridden intersections that are listed by name. Above this, only the count is
 * shown.
 */
const LISTED_INTERSECTIONS_MAX = 3;

const Summary = ({ model }: { model: ViewModel }) => {
  const connection = model.connection.value;
  const frame = model.throttledFrame.value;
  if (!frame)
    return <p class="summary">{connection.state === 'connecting' ? 'Connecting …' : ''}</p>;
  const { district } = frame;
  // Controller event logs contain no information about nodes.
  if (model.source.logged) return <p class="summary">{district.name}</p>;
  const leader = leaderOf(district);
  // When several nodes report the same alarm about the same subject, count it once.
  const alarms = new Set(district.alarms.map(({ alarm, about, node }) => alarm + (about ?? node)));
  const overridden = [
    ...new Set(listActiveOrders(district).map((order) => order.intersection)),
  ].sort();
  const upCount = [...district.nodes.values()].filter(({ standing }) => standing === 'up').length;
  return (
    <p class="summary">
      <strong>{district.name}</strong>
      <span class="fact">
        {upCount} of {district.nodes.size} nodes
      </span>
      <span class={leader ? 'fact leader' : 'fact warn'} data-leader={leader?.node ?? ''}>
        {leader ? `★ leader ${leader.node}, term ${leader.term}` : '… no leader'}
      </span>
      {alarms.size > 0 && <span class="fact warn">alarms: {alarms.size}</span>}
      {overridden.length > 0 && (
        <span class="fact warn">
          overrides:{' '}
          {overridden.length > LISTED_INTERSECTIONS_MAX ? overridden.length : overridden.join(', ')}
        </span>
      )}
    </p>
  );
};

/** Opens a journal file, or a set of event logs together with their detector table. */
const openFiles = async (files: readonly File[]): Promise<Source> => {
  const [file] = files;
  if (!file || files.reduce((sum, { size }) => sum + size, 0) > FILE_BYTES_MAX) {
    throw new Error('the input is too large to open in the browser');
  }
  if (files.length > 1 || !startsWithJsonObject(await file.slice(0, 100).arrayBuffer())) {
    const source = await openEventLogs(files);
    panes.show(0, 'measures');
    return source;
  }
  const text = decodeJournal(new Uint8Array(await file.arrayBuffer()));
  return new FileSource(file.name, parseJournal(text, file.name));
};

/**
 * True if the file starts with `{` in UTF-8 or UTF-16, ignoring any byte order mark and whitespace.
 */
const startsWithJsonObject = (head: ArrayBuffer): boolean => {
  const ignored = [0, 9, 10, 13, 32, 0xef, 0xbb, 0xbf, 0xfe, 0xff];
  return [...new Uint8Array(head)].find((byte) => !ignored.includes(byte)) === 0x7b;
};

const SourceMenu = ({ model, onNavigate, onOpen }: Props) => {
  const { kind, title } = model.source;
  const selectSource = (value: string) => {
    if (value === 'live') onNavigate(resolveLiveAddress(location));
    else if (isDistrictName(value)) {
      const query = new URLSearchParams(location.search);
      query.set('district', value);
      query.delete('t');
      query.delete('done');
      onNavigate({ kind: 'city', plan: parseSimulationQuery(query) });
    }
  };
  const load = async (files: readonly File[]) => {
    if (files.length === 0) return;
    try {
      onOpen(await openFiles(files));
    } catch (error) {
      const names = files.map(({ name }) => name);
      const { message } = error as Error;
      // The message of a `LogError` already includes the file name.
      const text =
        error instanceof LogError ? message : `Cannot open ${names.join(', ')}: ${message}`;
      model.notice.value = { text, isError: true };
    }
  };
  return (
    <div class="source-menu">
      <select
        aria-label="Source"
        value=""
        onChange={({ currentTarget }) => {
          selectSource(currentTarget.value);
          currentTarget.value = '';
        }}
      >
        <option value="">{title}</option>
        {isServedLive() && kind !== 'live' && <option value="live">Live district</option>}
        <optgroup label="Simulated in the browser">
          {Object.entries(districts).map(([name, district]) => (
            <option key={name} value={name}>
              {district.title}
            </option>
          ))}
        </optgroup>
      </select>
      <label class="button" title="Open a journal or controller event logs">
        Open
        <input
          type="file"
          class="unseen"
          multiple
          onChange={({ currentTarget }) => void load([...(currentTarget.files ?? [])])}
        />
      </label>
    </div>
  );
};
