/** Draws the chart of an actor, or says why it has none. */
import { signal } from '@preact/signals';
import { useErrorBoundary, useMemo, useState } from 'preact/hooks';
import { EmptyState } from '../../elements/empty-state.tsx';
import { type Actor, statusOf } from '../../model/actor-log.ts';
import { formatTimestamp } from '../../view-model/format.ts';
import { listActiveStates } from '../statecharts/activity.ts';
import { Canvas } from '../statecharts/canvas.tsx';
import type { Chart } from '../statecharts/chart.ts';
import { Descriptions } from '../statecharts/descriptions.tsx';
import { formatStateValue } from '../statecharts/implementation-names.ts';
import { LayoutLoader } from '../statecharts/layout-loader.tsx';
import { useCompleteChart } from '../statecharts/use-complete-chart.ts';
import { checkChartSize, findChart, isCutChart, omitActions } from './actor-chart.ts';
import { labelStatus } from './actor-text.ts';
import { listTakenTransitions } from './taken-transitions.ts';

/** Off at first, because actions make a chart much larger. */
const showsActions = signal(false);
/** These charts are not designed to fit, and seeing one whole is worth smaller text. */
const FIT_SCALE_MIN = 0.5;
const NO_NODES = new Map<string, string[]>();

interface Props {
  readonly actor: Actor;
  readonly title: string;
  /** The time of the program's last message, if the program has fallen silent. */
  readonly silentSinceMs: number | undefined;
}

export const ActorCanvas = ({ actor, title, silentSinceMs }: Props) => {
  // A definition or a state value that is nested thousands of times overflows the stack.
  const [error] = useErrorBoundary();
  const chart = error ? String(error) : findChart(actor);
  if (statusOf(actor) === 'unreadable')
    return (
      <EmptyState title={`${title} uses a version of XState that this inspector cannot read`}>
        The inspector reads XState 5. It shows no state, because that state could be wrong.
      </EmptyState>
    );
  if (typeof chart === 'string') return <Refusal title={title} reason={chart} />;
  if (chart)
    return (
      <MachineCanvas actor={actor} title={title} silentSinceMs={silentSinceMs} defined={chart} />
    );
  return (
    <EmptyState title={`${title}: ${labelStatus(actor)}`}>
      This actor has a status, but no chart. It is a promise, a callback or other logic without
      states.
    </EmptyState>
  );
};

const Refusal = ({ title, reason }: { title: string; reason: string }) => (
  <EmptyState title={`The chart of ${title} is not drawn`}>{reason}</EmptyState>
);

const MachineCanvas = ({
  actor,
  title,
  silentSinceMs,
  defined,
}: Props & { readonly defined: Chart }) => {
  const [folded, setFolded] = useState<readonly string[]>([]);
  const [selectedPath, selectPath] = useState<string>();
  const isUnstarted = statusOf(actor) === 'created';
  const value = isUnstarted ? undefined : actor.state.value;
  const active = listActiveStates(value);
  const { chart } = useCompleteChart(showsActions.value ? defined : omitActions(defined), active);
  const { refusal, isCut } = useMemo(
    () => ({ refusal: checkChartSize(chart), isCut: isCutChart(chart) }),
    [chart],
  );
  if (refusal !== undefined) return <Refusal title={title} reason={refusal} />;
  const toggleFold = (path: string) =>
    setFolded(folded.includes(path) ? folded.filter((one) => one !== path) : [...folded, path]);
  return (
    <>
      <div class="chart-main">
        <div class="chart-notices">
          {isCut && (
            <p class="chart-notice" role="status">
              <strong>The definition is cut, so this chart is incomplete.</strong>{' '}
              <code>@statelyai/inspect</code> cuts it at its <code>serializationDepthLimit</code>.
              Use <code>greenwave/inspect</code>, which sends it whole.
            </p>
          )}
          {actor.definition === undefined && (
            <p class="chart-notice" role="status">
              <strong>No definition has arrived, so only the reported states are shown.</strong>{' '}
              Start the inspector before the program, or use <code>greenwave/inspect</code>.
            </p>
          )}
          {statusOf(actor) === 'unknown' && (
            <p class="chart-notice" role="status">
              <strong>The state of this actor at this event is no longer kept.</strong> It has had
              too many events since.
            </p>
          )}
          {statusOf(actor) === 'disconnected' && (
            <p class="chart-notice" role="status">
              <strong>This state is out of date.</strong> The program has disconnected.
            </p>
          )}
          {silentSinceMs !== undefined && (
            <p class="chart-notice" role="status">
              <strong>This state is out of date.</strong> The program has sent nothing since{' '}
              {formatTimestamp(silentSinceMs)}. It is suspended, busy or at a breakpoint.
            </p>
          )}
          {isUnstarted && (
            <p class="chart-notice" role="status">
              <strong>This actor has not reported a start.</strong> Either <code>start()</code> was
              not called, or the program uses XState 6, which this inspector cannot read.
            </p>
          )}
        </div>
        <LayoutLoader chart={chart} options={{ showsDetails: true, omitsTokens: true, folded }}>
          {(layout) => (
            <Canvas
              title={title}
              state={formatStateValue(value) || labelStatus(actor)}
              layout={layout}
              fitScaleMin={FIT_SCALE_MIN}
              active={active}
              taken={listTakenTransitions(chart, actor.state)}
              hasSpotlight={false}
              coverage={undefined}
              selectedNode=""
              occupancy={NO_NODES}
              onSelect={selectPath}
              onToggleFold={toggleFold}
            >
              <label>
                <input
                  type="checkbox"
                  checked={showsActions.value}
                  onChange={({ currentTarget }) => {
                    showsActions.value = currentTarget.checked;
                  }}
                />{' '}
                actions
              </label>
            </Canvas>
          )}
        </LayoutLoader>
      </div>
      <Descriptions
        chart={chart}
        active={active}
        selectedPath={selectedPath}
        onSelect={selectPath}
      />
    </>
  );
};
