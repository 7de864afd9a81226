/**
 * The top bar: a summary of the district, its nodes and its leader, followed by the source menu,
 * the theme switch and the list of keyboard shortcuts.
 */

import { Icon } from '../elements/icon.tsx';
import { listAlarmRows } from '../model/alarm-rows.ts';
import { listClusters, viewCluster } from '../model/clusters.ts';
import { countNodes, listActiveOrders, listLeaders } from '../model/district-view.ts';
import { compareIds, formatIds } from '../model/wording.ts';
import { districts, isDistrictName } from '../sources/districts.ts';
import {
  isServedLive,
  resolveSourceAddress,
  type SourceAddress,
  writeSource,
} from '../sources/source-address.ts';
import type { ViewModel } from '../view-model/view-model.ts';
import type { FileOpener } from './file-opener.ts';
import { ACCEPTED_FILES } from './file-text.ts';
import { INSPECTOR_SHORTCUTS, SHORTCUTS } from './keyboard-shortcuts.ts';
import { ShortcutHelp } from './shortcut-help.tsx';
import { cycleTheme, theme } from './theme.ts';

interface Props {
  readonly model: ViewModel;
  readonly onNavigate: (address: SourceAddress) => void;
  readonly opener: FileOpener;
}

export const TopBar = ({ model, onNavigate, opener }: Props) => (
  <header class="top-bar">
    <h1>
      <svg viewBox="0 0 32 20" width="32" height="20" aria-hidden="true">
        <path d="M2 13c4-12 9-12 14 0s10 10 14 0" />
      </svg>
      Greenwave
    </h1>
    <Summary model={model} />
    {model.currency.value === 'past' && model.source.kind !== 'file' ? (
      <PastNote model={model} />
    ) : (
      <ReadOnlyNote model={model} />
    )}
    <SourceMenu model={model} onNavigate={onNavigate} opener={opener} />
    <button
      type="button"
      title={`Theme: ${theme.value}`}
      aria-label={`Theme: ${theme.value}`}
      onClick={cycleTheme}
    >
      <Icon name={theme.value} />
    </button>
    <ShortcutHelp shortcuts={model.isMachinesOnly.value ? INSPECTOR_SHORTCUTS : SHORTCUTS} />
  </header>
);

/** It takes no row of its own, so that nothing moves under the pointer that has chosen a time. */
const PastNote = ({ model }: { model: ViewModel }) => (
  <span class="room past-note">
    <strong role="status">Showing the past</strong>
    <button type="button" title="Return to the present (L)" onClick={() => model.goLive()}>
      Return to the present
    </button>
  </span>
);

/** A server says why it takes no actions only once it is connected. */
const ReadOnlyNote = ({ model }: { model: ViewModel }) => {
  const { state } = model.connection.value;
  const reason = state === 'connecting' || state === 'lost' ? undefined : model.source.readOnly;
  return (
    <span class="room read-only-note" title={reason}>
      {reason !== undefined && `Read-only: ${reason}.`}
    </span>
  );
};

const Summary = ({ model }: { model: ViewModel }) => {
  const connection = model.connection.value;
  const frame = model.throttledFrame.value;
  const waitingText = model.source.kind === 'city' ? 'Starting …' : 'Connecting …';
  if (!frame) return <p class="summary">{connection.state === 'connecting' ? waitingText : ''}</p>;
  const { district } = frame;
  // Controller event logs contain no nodes, and an inspector may see only some of them.
  const knowsNodes = !model.source.logged && !district.isMachinesOnly;
  if (!knowsNodes || model.currency.value === 'disconnected')
    return <p class="summary">{district.name}</p>;
  const clusters = listClusters(district);
  const leaders = listLeaders(
    clusters.length > 1 ? viewCluster(district, clusters[0]?.name) : district,
  );
  const [leader] = leaders;
  const names = `${leaders.length > 1 ? 'leaders' : 'leader'} ${formatIds(leaders.map(({ node }) => node))}`;
  const alarms = listAlarmRows(district);
  const orders = listActiveOrders(district);
  const overridden = [...new Set(orders.map((order) => order.intersection))].sort(compareIds);
  // `greenwave ntcip` monitors a controller without being a member of a cluster.
  const isMonitoring = [...district.nodes.values()].every(
    ({ mode, standing }) => mode === 'monitoring' && standing === 'unknown',
  );
  const { upCount, count } = countNodes(district);
  return (
    <p class="summary">
      <strong>{district.name}</strong>
      {isMonitoring ? (
        <span class="fact">monitored controller</span>
      ) : (
        <>
          <span class="fact">
            {upCount} of {count} nodes
          </span>
          {clusters.length > 1 && <span class="fact warn">{clusters.length} clusters</span>}
          <span class={leader ? 'fact leader' : 'fact warn'} data-leader={leader?.node ?? ''}>
            {leader ? `★ ${names}, term ${leader.term}` : '… no leader'}
          </span>
        </>
      )}
      {alarms.length > 0 && <span class="fact warn">alarms: {alarms.length}</span>}
      {overridden.length > 0 && (
        <span class="fact warn" title={`Overrides at ${overridden.join(', ')}`}>
          overrides: {orders.length}
        </span>
      )}
    </p>
  );
};

const SourceMenu = ({ model, onNavigate, opener }: Props) => {
  const { kind, title } = model.source;
  const selectSource = (value: string) => {
    if (value !== 'live' && !isDistrictName(value)) return;
    writeSource(value === 'live' ? {} : { district: value });
    onNavigate(resolveSourceAddress(location));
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
      <label class="button" title={`Open ${ACCEPTED_FILES}`}>
        Open
        <input
          type="file"
          class="unseen"
          multiple
          onChange={({ currentTarget }) => {
            void opener.open([...(currentTarget.files ?? [])]);
            // Otherwise, choosing the same file again after correcting it fires no event.
            currentTarget.value = '';
          }}
        />
      </label>
    </div>
  );
};
