/**
 * Shows the details of a machine that the statechart does not: its last transition, the events that
 * it currently handles, and its context.
 */
import { useEffect, useState } from 'preact/hooks';
import { timeText } from '../../view-model/format.ts';
import type { Moment, ViewModel } from '../../view-model/view-model.ts';
import { activeIn } from './activity.ts';
import { type Chart, eventsOf, triggerText } from './chart.ts';
import { valueText } from './implementation-names.ts';
import type { LastStep } from './last-step.ts';

interface Props {
  readonly model: ViewModel;
  readonly moment: Moment;
  readonly chart: Chart;
  readonly node: string;
  readonly value: unknown;
  readonly step: LastStep | undefined;
}

export const Facts = ({ model, moment, chart, node, value, step }: Props) => {
  const active = activeIn(value);
  const hears = new Set(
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
                <time title={`${Math.round(moment.t - step.atMs)} ms before the displayed time`}>
                  {timeText(step.atMs)}
                </time>
              </button>
            </p>
            <p class="values">
              {valueText(step.from)} <span class="faint">→</span>{' '}
              <strong>{valueText(step.to)}</strong>
            </p>
            <p
              class="faint"
              title="Inferred from the preceding event, because a journal records only states"
            >
              {[...new Set(step.taken.map(triggerText))].join(' or ')}
            </p>
          </>
        ) : (
          <p class="faint">{value === undefined ? 'The machine is not running.' : 'None yet.'}</p>
        )}
      </section>
      <section aria-label="Events">
        <h2>Handled events</h2>
        <ul>
          {eventsOf(chart).map((type) => (
            <li key={type} class={hears.has(type) ? '' : 'faint'}>
              <span aria-hidden="true">{hears.has(type) ? '●' : '○'}</span> {type}
              <span class="unseen">
                {hears.has(type)
                  ? ' is handled in the current state'
                  : ' is not handled in the current state'}
              </span>
            </li>
          ))}
        </ul>
      </section>
      <Context model={model} moment={moment} node={node} machine={chart.name} />
    </div>
  );
};

interface ContextProps {
  readonly model: ViewModel;
  readonly moment: Moment;
  readonly node: string;
  readonly machine: string;
}

/** Maximum difference between the time a context was fetched and the displayed time. */
const FRESH_MS = 500;

const Context = ({ model, moment, node, machine }: ContextProps) => {
  const [isOpen, setOpen] = useState(false);
  const [known, setKnown] = useState<{ of: string; atMs: number; text: string }>();
  const of = `${node} ${machine}`;
  const { t } = moment;
  const isNow = moment.isLive || t >= model.endMs;
  useEffect(() => {
    if (!isOpen || !isNow) return;
    model.source.contextOf?.(node, machine).then((context) => {
      const text =
        context === undefined ? 'The machine is not running.' : JSON.stringify(context, null, 1);
      setKnown({ of, atMs: t, text });
    });
  }, [isOpen, moment, of]);
  const isKnown = known?.of === of && Math.abs(known.atMs - t) < FRESH_MS;
  const why = model.source.contextOf
    ? 'The context is available only in live mode, because journals do not record it.'
    : 'The context is not available, because journals do not record it.';
  return (
    <details open={isOpen} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>Context</summary>
      {isOpen && <pre>{isKnown ? known.text : why}</pre>}
    </details>
  );
};
