/** The detail panel for the selected message: sender, receivers, cause, effects and contents. */
import { useEffect, useState } from 'preact/hooks';
import type { JournalLine } from '../../../protocol/journal/journal.ts';
import { timeText } from '../../view-model/format.ts';
import type { Moment, ViewModel } from '../../view-model/view-model.ts';
import { valueText } from '../statecharts/implementation-names.ts';
import { cameOf, type Effect } from './chain.ts';
import { type Exchange, exchangesOf } from './exchange.ts';

/** Time window after a message in which to search for its effects. It allows for a slow disk. */
const AFTER_MS = 5_000;
/** Time window before the displayed time in which to search for the selected message. */
const BEFORE_MS = 60_000;
const LINES_MAX = 30_000;
const EFFECTS_MAX = 80;

interface Props {
  readonly model: ViewModel;
  readonly moment: Moment;
  readonly exchange: Exchange;
  readonly choose: (key: string | undefined) => void;
}

export const Details = ({ model, moment, exchange, choose }: Props) => {
  const { key, type, from, to, saidMs, bytes, taken, repeated, missed, isOver, cause } = exchange;
  const { history } = moment;
  const lines = history.between(saidMs - 1, saidMs + AFTER_MS, LINES_MAX);
  return (
    <div class="message-details" data-message={key}>
      <section aria-label="Message">
        <h2>{type}</h2>
        <p>
          <b>{from}</b> → <b>{to}</b> <span class="faint">{bytes} bytes</span>
        </p>
        <p>
          <button type="button" class="plain" onClick={() => model.pause(saidMs)}>
            <time>{timeText(saidMs)}</time>
          </button>
        </p>
        <Arrivals exchange={exchange} />
        {repeated.length > 0 && (
          <p class="warn">Received twice by {repeated.map(({ node }) => node).join(', ')}.</p>
        )}
        {missed.length > 0 && (
          <p class={isOver ? 'bad' : 'faint'}>
            {isOver ? '✕ Not received by' : 'In transit to'} {missed.join(', ')}.
          </p>
        )}
        {taken.length === 0 && missed.length === 0 && (
          <p class="faint">No node has received this message.</p>
        )}
      </section>
      {exchange.isTold && (
        <>
          <section aria-label="Cause">
            <h2>Caused by</h2>
            <Cause
              cause={cause}
              choose={choose}
              lines={history.between(saidMs - AFTER_MS, saidMs, LINES_MAX)}
            />
          </section>
          <section aria-label="Effects">
            <h2>Effects</h2>
            <Effects choose={choose} saidMs={saidMs} effects={cameOf(key, lines)} />
          </section>
        </>
      )}
      <Contents key={key} model={model} exchange={exchange} />
    </div>
  );
};

const Arrivals = ({ exchange: { taken, saidMs } }: { exchange: Exchange }) => (
  <ul class="arrivals">
    {taken.map(({ node, atMs }) => (
      <li key={node}>
        {node} <span class="faint">+{Math.max(0, atMs - saidMs)} ms</span>
      </li>
    ))}
  </ul>
);

interface CauseProps {
  readonly cause: string | undefined;
  readonly choose: (key: string) => void;
  readonly lines: readonly JournalLine[];
}

const Cause = ({ cause, choose, lines }: CauseProps) => {
  if (cause === undefined) return <p class="faint">A timer, an input or an operator.</p>;
  const said = lines.find((line) => line.kind === 'said' && `${line.node} ${line.id}` === cause);
  const text = said?.kind === 'said' ? said.type : 'a message';
  return (
    <p>
      <button type="button" class="plain link" onClick={() => choose(cause)}>
        {text} from {cause.split(' ')[0]}
      </button>
    </p>
  );
};

interface EffectsProps {
  readonly effects: readonly Effect[];
  readonly saidMs: number;
  readonly choose: (key: string) => void;
}

const Effects = ({ effects, saidMs, choose }: EffectsProps) => {
  if (effects.length === 0) return <p class="faint">None in this journal.</p>;
  const nodes = [...new Set(effects.map(({ node }) => node))];
  return (
    <ol class="effects">
      {nodes.map((node) => (
        <li key={node}>
          <b>{node}</b>
          <ul>
            {effects
              .filter((effect) => effect.node === node)
              .slice(0, EFFECTS_MAX)
              .map((effect, k) => (
                <li key={k}>
                  <span class="faint">+{Math.max(0, effect.t - saidMs)} ms</span>{' '}
                  <EffectText effect={effect} choose={choose} />
                </li>
              ))}
          </ul>
        </li>
      ))}
    </ol>
  );
};

const EffectText = ({ effect, choose }: { effect: Effect; choose: (key: string) => void }) => {
  if (effect.kind === 'said') {
    return (
      <button
        type="button"
        class="plain link"
        onClick={() => choose(`${effect.node} ${effect.id}`)}
      >
        sends {effect.type} to {effect.peer}
      </button>
    );
  }
  if (effect.kind === 'fact')
    return <span title={JSON.stringify(effect.event)}>{effect.event.type}</span>;
  return (
    <span>
      {effect.machine} enters <code>{valueText(effect.value)}</code>
    </span>
  );
};

/**
 * Shows the message as it was sent on the wire. The payload is read from the journal, or else from
 * the data source if it is still cached there.
 */
const Contents = ({ model, exchange }: { model: ViewModel; exchange: Exchange }) => {
  const { key, type, from, contents } = exchange;
  const [found, setFound] = useState<unknown>();
  const [isAsked, setAsked] = useState(false);
  useEffect(() => {
    if (contents !== undefined) return;
    void model.source.contentsOf?.(key).then((told) => {
      setFound(told);
      setAsked(true);
    });
  }, [model, key, contents]);
  const [incarnation, counter] = (key.split(' ')[1] ?? '').split('.').map(Number);
  const payload = contents ?? found;
  const envelope = { type, sender_id: from, incarnation, counter, payload };
  return (
    <section aria-label="JSON">
      <h2>JSON</h2>
      <pre>{JSON.stringify(envelope, null, 2)}</pre>
      {payload === undefined && isAsked && (
        <p class="faint">The contents of this message are no longer available.</p>
      )}
      {payload === undefined && !model.source.contentsOf && (
        <p class="faint">This journal has no message contents. Use --contents to record them.</p>
      )}
    </section>
  );
};

/**
 * Finds a message by key, even if it is not in the diagram or was sent after the displayed time.
 * The latter happens when the user selects a later effect of another message.
 */
export const exchangeNamed = (key: string, moment: Moment): Exchange | undefined => {
  const { history, t } = moment;
  const lines = history.between(t - BEFORE_MS, t + AFTER_MS, LINES_MAX);
  const about = lines.filter(
    (line) =>
      !('id' in line) || `${line.kind === 'said' ? line.node : line.peer} ${line.id}` === key,
  );
  const district = history.at((lines[0]?.t ?? t) - 1);
  return exchangesOf({ district, lines: about, untilMs: t, wants: () => true })[0];
};
