/**
 * Shows the details of a machine that are not visible in its statechart: its last transition, the
 * events that it currently handles, and its context.
 */
import { useEffect, useState } from 'preact/hooks';
import { formatTimestamp } from '../../view-model/format.ts';
import type { PlaybackFrame, ViewModel } from '../../view-model/view-model.ts';
import { listActiveStates } from './activity.ts';
import { type Chart, formatTrigger, listHandledEvents } from './chart.ts';
import { formatStateValue } from './implementation-names.ts';
import type { LastStep } from './last-step.ts';

interface Props {
  readonly model: ViewModel;
  readonly playback: PlaybackFrame;
  readonly chart: Chart;
  readonly node: string;
  readonly value: unknown;
  readonly step: LastStep | undefined;
}

export const MachineDetails = ({ model, playback, chart, node, value, step }: Props) => {
  const active = listActiveStates(value);
  const handledEvents = new Set(
    chart.transitions.filter(({ from }) => active.has(from)).map(({ trigger }) => trigger),
  );
  return (
    <div class="chart-facts">
      <section aria-label="Last transition">
        <h2>Last transition</h2>
        {step ? (
          <>
            <p>
              <button type="button" class="plain" onClick={() => model.pause(step.atMs)}>
                <time title={`${Math.round(playback.t - step.atMs)} ms before the displayed time`}>
                  {formatTimestamp(step.atMs)}
                </time>
              </button>
            </p>
            <p class="values">
              {formatStateValue(step.from)} <span class="faint">→</span>{' '}
              <strong>{formatStateValue(step.to)}</strong>
            </p>
            <p
              class="faint"
              title="Inferred from the preceding event, because a journal records only states"
            >
              {[...new Set(step.taken.map(formatTrigger))].join(' or ')}
            </p>
            {step.taken.length === 1 && <p>{step.taken[0]?.description}</p>}
          </>
        ) : (
          <p class="faint">{value === undefined ? 'The machine reports no state.' : 'None yet.'}</p>
        )}
      </section>
      <section aria-label="Events">
        <h2>Handled events</h2>
        <ul>
          {listHandledEvents(chart).map((type) => (
            <li key={type} class={handledEvents.has(type) ? '' : 'faint'}>
              <span aria-hidden="true">{handledEvents.has(type) ? '●' : '○'}</span> {type}
              <span class="unseen">
                {handledEvents.has(type)
                  ? ' is handled in the current state'
                  : ' is not handled in the current state'}
              </span>
            </li>
          ))}
        </ul>
      </section>
      <Context model={model} playback={playback} node={node} machine={chart.name} />
    </div>
  );
};

interface ContextProps {
  readonly model: ViewModel;
  readonly playback: PlaybackFrame;
  readonly node: string;
  readonly machine: string;
}

/**
 * A fetched machine context is shown only if its timestamp is within this tolerance of the
 * displayed time.
 */
const MAX_CONTEXT_AGE_MS = 500;

const Context = ({ model, playback, node, machine }: ContextProps) => {
  const [isOpen, setOpen] = useState(false);
  const [fetched, setFetched] = useState<{ machineKey: string; atMs: number; text: string }>();
  const machineKey = `${node} ${machine}`;
  const { t } = playback;
  const isNow = playback.isLive || t >= model.endMs;
  useEffect(() => {
    if (!isOpen || !isNow) return;
    model.source.contextOf?.(node, machine).then((context) => {
      const text =
        context === undefined ? 'The machine is not running.' : JSON.stringify(context, null, 1);
      setFetched({ machineKey, atMs: t, text });
    });
  }, [isOpen, playback, machineKey]);
  const isFresh =
    fetched?.machineKey === machineKey && Math.abs(fetched.atMs - t) < MAX_CONTEXT_AGE_MS;
  const unavailableText = model.source.contextOf
    ? 'The context is available only in live mode, because journals do not record it.'
    : 'The context is not available, because journals do not record it.';
  return (
    <details open={isOpen} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>Context</summary>
      {isOpen && <pre>{isFresh ? fetched.text : unavailableText}</pre>}
    </details>
  );
};
