/**
 * The statecharts view. It draws any machine from its definition, and shows the state of every node
 * at the displayed time. The state and the last transition of one node are highlighted.
 */

import { signal } from '@preact/signals';
import { useMemo } from 'preact/hooks';
import { compareMachines } from '../../../actors/district/observability/principal-machines.ts';
import { assert } from '../../../protocol/assert.ts';
import { EmptyState } from '../../elements/empty-state.tsx';
import { leaderOf, roleOf } from '../../model/district-view.ts';
import { labelState } from '../../model/role-labels.ts';
import { defineChoice, defineFlagChoice } from '../../sources/page-address.ts';
import type { ReplayPosition } from '../../view-model/replay-player.ts';
import type { PaneProps, PlaybackFrame } from '../../view-model/view-model.ts';
import { ReplayBar } from '../cluster/replay-bar.tsx';
import { listActiveStates } from './activity.ts';
import { chartOf } from './all-charts.ts';
import { Canvas } from './canvas.tsx';
import { type Chart, formatPath } from './chart.ts';
import { computeChartCoverage, machineCoverage } from './coverage.ts';
import { CoverageSummary } from './coverage-summary.tsx';
import { Descriptions } from './descriptions.tsx';
import { listFoldable, listInitiallyFolded } from './folding.ts';
import { formatStateValue } from './implementation-names.ts';
import { findLastStep } from './last-step.ts';
import { LayoutLoader } from './layout-loader.tsx';
import { MachineDetails } from './machine-details.tsx';
import { MachinePicker } from './machine-picker.tsx';
import { NodeNotice } from './node-notice.tsx';
import { findOccupancy } from './node-tokens.ts';
import { OccupancyText } from './occupancy-text.tsx';
import { withPeerStates } from './peer-states.ts';
import { PeerTable } from './peer-table.tsx';
import { RemoteNodeNotice } from './remote-node-notice.tsx';
import { useCompleteChart } from './use-complete-chart.ts';
import { useNodeCharts } from './use-node-charts.ts';
import './statecharts.css';

const DEFAULT_MACHINE = 'election';

const selectedMachine = defineChoice('machine', {
  parse: (name = DEFAULT_MACHINE) => name,
  format: (name) => name,
});
/** Off at first, because a chart with all actions is too small to read when fitted. */
const showsDetails = defineFlagChoice('details');
const showsCoverage = defineFlagChoice('coverage');
/** The folded states of each chart, with and without details, once the user has changed them. */
const foldedStates = signal<Readonly<Record<string, readonly string[]>>>({});
/** The path of the state whose descriptions are shown, instead of those of the active states. */
const selectedPath = signal<string | undefined>(undefined);
const selectPath = (path: string | undefined) => {
  selectedPath.value = path;
};

export const StatechartsPane = ({ model }: PaneProps) => {
  const playback = model.throttledFrame.value;
  if (playback && !model.source.logged) return <NodeCharts model={model} playback={playback} />;
  return (
    <EmptyState title="No nodes to show">
      The state machines of a node appear here, with their active states and last transition. They
      need a running district, a simulation or a journal.
    </EmptyState>
  );
};

const NodeCharts = ({ model, playback }: PaneProps & { readonly playback: PlaybackFrame }) => {
  const machine = selectedMachine.value;
  // Unless a node is selected, a replay highlights one that has just changed its state, or acted.
  const movers = listMovers(model.replay.position.value, machine);
  const actors = (model.replay.step?.events ?? []).flatMap((one) =>
    playback.district.nodes.has(one.node) ? one.node : [],
  );
  const actor = actors.findLast((id) => movers.includes(id)) ?? actors.at(-1);
  const node = pickNode(playback, model.selection.value.node ?? actor);
  const district = withPeerStates(playback.district);
  const view = district.nodes.get(node);
  const { machines = {}, isObserved = false } = view ?? {};
  const nodeCharts = useNodeCharts(model.source, view);
  const names = [...new Set([...Object.keys(machines), machine])].sort();
  const charts = useMemo(() => listCharts(nodeCharts, names), [nodeCharts, names.join()]);
  const defined = charts.find(({ name }) => name === machine);
  assert(defined, 'the selected machine is listed');
  const occupancy = findOccupancy(district, machine);
  const { chart, unknownPaths } = useCompleteChart(defined, occupancy.keys());
  const hasSpotlight = movers.includes(node);
  const value = machines[chart.name];
  const isRemote = isObserved && Object.keys(machines).length === 0;
  const step = findLastStep(chart, node, playback);
  // In a replay, a bold arrow would be read as part of the current step.
  const taken = step && (hasSpotlight || !model.replay.step) ? step.taken : [];
  const coverage = showsCoverage.value ? computeChartCoverage(chart, machineCoverage) : undefined;
  const state = labelState(chart.name, formatStateValue(value));
  const isOutOfDate = view !== undefined && roleOf(view) === 'silent';
  const title = `${chart.name} of ${node}`;
  const foldKey = `${chart.name} ${showsDetails.value}`;
  const foldable = listFoldable(chart);
  const folded =
    foldedStates.value[foldKey]?.filter((path) => foldable.includes(path)) ??
    (showsDetails.value ? [] : listInitiallyFolded(chart));
  const fold = (paths: readonly string[]) => {
    foldedStates.value = { ...foldedStates.value, [foldKey]: paths };
  };
  const toggleFold = (path: string) =>
    fold(foldable.filter((one) => folded.includes(one) !== (one === path)));
  const selectNode = (id: string) => {
    const intersection = playback.district.nodes.get(id)?.intersection;
    model.selection.value = { node: id, ...(intersection !== undefined && { intersection }) };
  };
  return (
    <div class="charts">
      {model.replay.position.value && <ReplayBar model={model} playback={playback} />}
      <aside class="chart-side">
        <MachinePicker
          charts={charts}
          district={district}
          node={node}
          machine={chart.name}
          showsDetails={showsDetails}
          showsCoverage={showsCoverage}
          onSelectMachine={(machine) => {
            selectedMachine.value = machine;
            selectPath(undefined);
          }}
          onSelectNode={selectNode}
        />
        {coverage && (
          <div class="chart-facts">
            <CoverageSummary coverage={coverage} />
          </div>
        )}
        <MachineDetails
          model={model}
          playback={playback}
          chart={chart}
          node={node}
          value={value}
          step={step}
          hasSpotlight={hasSpotlight}
        />
      </aside>
      <div class="chart-main" data-out-of-date={isOutOfDate}>
        <div class="chart-notices">
          {view && <NodeNotice view={view} />}
          {isRemote && <RemoteNodeNotice node={node} />}
          {unknownPaths.length > 0 && (
            <p class="chart-notice" role="status">
              <strong>Unknown states: {unknownPaths.map(formatPath).join(', ')}.</strong> The
              chart's definition lacks them, as happens with a journal or a node of another release.
            </p>
          )}
        </div>
        {chart.name === 'detector' && value !== undefined && (
          <PeerTable node={node} playback={playback} />
        )}
        <OccupancyText chart={chart} occupancy={occupancy} />
        <LayoutLoader
          key={machine}
          chart={chart}
          options={{ showsDetails: showsDetails.value, folded }}
        >
          {(layout) => (
            <Canvas
              title={title}
              state={state ? `${isOutOfDate ? 'last in ' : ''}${state}` : 'not running'}
              layout={layout}
              active={listActiveStates(value)}
              taken={taken}
              hasSpotlight={hasSpotlight}
              coverage={coverage}
              selectedNode={node}
              occupancy={occupancy}
              onSelect={selectPath}
              onSelectNode={selectNode}
              onToggleFold={toggleFold}
            >
              {foldable.length > 0 && (
                <button
                  type="button"
                  title="Show or hide the transitions inside nested states"
                  onClick={() => fold(folded.length > 0 ? [] : foldable)}
                >
                  {folded.length > 0 ? 'Unfold' : 'Fold'}
                </button>
              )}
            </Canvas>
          )}
        </LayoutLoader>
      </div>
      <Descriptions
        chart={chart}
        active={listActiveStates(value)}
        selectedPath={selectedPath.value}
        onSelect={selectPath}
      />
    </div>
  );
};

/** Lists the nodes whose machine has taken a transition in the current step of a replay. */
const listMovers = (position: ReplayPosition | undefined, machine: string): string[] => {
  const { replay, index = 0 } = position ?? {};
  const [before, step] = [replay?.steps[index - 1], replay?.steps[index]];
  if (!before || !step?.events) return [];
  return [...step.district.nodes.values()].flatMap(({ node, steps }) => {
    const [last, earlier] = [steps[machine], before.district.nodes.get(node)?.steps[machine]];
    return last && JSON.stringify(last) !== JSON.stringify(earlier) ? node : [];
  });
};

/** Returns the selected node, or else the leader. Nodes with known machines are preferred. */
const pickNode = ({ district }: PlaybackFrame, selected: string | undefined): string => {
  const candidates = [leaderOf(district) ?? [], ...district.nodes.values()].flat();
  const known = candidates.find(({ machines }) => Object.keys(machines).length > 0);
  if (selected !== undefined && district.nodes.has(selected)) return selected;
  return (known ?? candidates[0])?.node ?? '';
};

/** Lists the charts of a node, and of each further machine that it reports. The root is last. */
const listCharts = (known: readonly Chart[], reported: readonly string[]): Chart[] =>
  [
    ...known,
    ...reported.filter((name) => !known.some((chart) => chart.name === name)).map(chartOf),
  ].sort(
    (a, b) =>
      compareMachines(a.name, b.name) || Number(a.name === 'node') - Number(b.name === 'node'),
  );
