/**
 * The statecharts view. It draws any machine of any node from the machine definition, and
 * highlights the active state and the last transition at the displayed time.
 */
import { signal } from '@preact/signals';
import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { leaderOf } from '../../model/district-view.ts';
import type { Moment, PaneProps } from '../../view-model/view-model.ts';
import { activeIn } from './activity.ts';
import { charts } from './all-charts.ts';
import { Canvas } from './canvas.tsx';
import type { Chart } from './chart.ts';
import { Choice } from './choice.tsx';
import { coverageIn, machineCoverage } from './coverage.ts';
import { CoverageFacts } from './coverage-facts.tsx';
import { Facts } from './facts.tsx';
import { valueText } from './implementation-names.ts';
import { lastStepOf } from './last-step.ts';
import { type Layout, layoutOf } from './layout.ts';
import './statecharts.css';

const FIRST = 'election';

/** This state is at module level so that it persists when the user switches views. */
const chosen = signal(FIRST);
const isFull = signal(true);
const isCovered = signal(false);

export const StatechartsPane = ({ model }: PaneProps) => {
  const moment = model.slow.value;
  const chart = charts.find(({ name }) => name === chosen.value) ?? charts[0];
  if (!moment || !chart) return <p class="empty">No data yet.</p>;
  const node = nodeLookedAt(moment, model.selection.value.node);
  const value = moment.district.nodes.get(node)?.machines[chart.name];
  const step = lastStepOf(chart, node, moment);
  const covered = isCovered.value ? coverageIn(chart, machineCoverage) : undefined;
  const title = `${chart.name} of ${node}: ${valueText(value) || 'not running'}`;
  return (
    <div class="charts">
      <aside class="chart-side">
        <Choice
          charts={charts}
          district={moment.district}
          node={node}
          machine={chart.name}
          isFull={isFull}
          isCovered={isCovered}
          choose={(machine) => {
            chosen.value = machine;
          }}
          select={(id) => {
            const intersection = moment.district.nodes.get(id)?.intersection;
            model.selection.value = {
              node: id,
              ...(intersection !== undefined && { intersection }),
            };
          }}
        />
        {covered && (
          <div class="chart-facts">
            <CoverageFacts covered={covered} />
          </div>
        )}
        <Facts model={model} moment={moment} chart={chart} node={node} value={value} step={step} />
      </aside>
      <LaidOut chart={chart} isFull={isFull.value}>
        {(layout) => (
          <Canvas
            node={node}
            title={title}
            layout={layout}
            active={activeIn(value)}
            taken={step?.taken ?? []}
            covered={covered}
          />
        )}
      </LaidOut>
    </div>
  );
};

/** Returns the selected node, falling back to the leader and then to the first node. */
const nodeLookedAt = ({ district }: Moment, selected: string | undefined): string =>
  selected ?? leaderOf(district)?.node ?? [...district.nodes.keys()][0] ?? '';

interface LaidOutProps {
  readonly chart: Chart;
  readonly isFull: boolean;
  readonly children: (layout: Layout) => VNode;
}

const LaidOut = ({ chart, isFull, children }: LaidOutProps) => {
  const [made, setMade] = useState<{
    chart: Chart;
    isFull: boolean;
    layout?: Layout;
    error?: string;
  }>();
  useEffect(() => {
    let isWanted = true;
    const set = (what: { layout?: Layout; error?: string }) =>
      isWanted && setMade({ chart, isFull, ...what });
    layoutOf(chart, isFull).then(
      (layout) => set({ layout }),
      (error: Error) => set({ error: error.message }),
    );
    return () => {
      isWanted = false;
    };
  }, [chart, isFull]);
  // When details are toggled, the old layout remains visible until the new one is ready.
  if (!made || made.chart !== chart) return <p class="empty">Computing layout …</p>;
  if (made.error !== undefined)
    return <p class="empty bad">Cannot lay out the chart: {made.error}</p>;
  return made.layout ? children(made.layout) : null;
};
