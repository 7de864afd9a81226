/** The detail panel for the selected message: sender, receivers, cause, effects and contents. */

import { useEffect, useState } from 'preact/hooks';
import { formatMessageType } from '../../../protocol/cluster/raft-names.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { labelState } from '../../model/role-labels.ts';
import { formatTimestamp } from '../../view-model/format.ts';
import type { PlaybackFrame, ViewModel } from '../../view-model/view-model.ts';
import { formatStateValue } from '../statecharts/implementation-names.ts';
import { type Effect, findDirectEffects } from './chain.ts';
import { collectExchanges, type Exchange } from './exchange.ts';
import { summarise } from './label.ts';

/**
 * Time window around a message in which to search for its cause and its effects. It allows for a
 * slow disk write, and for an effect whose timestamp is earlier than that of its cause.
 */
const LOOKAHEAD_MS = 5_000;
/** How far back from the displayed time to search the journal for the selected message. */
const LOOKBACK_MS = 60_000;
const MAX_LINES = 30_000;
const MAX_EFFECTS_PER_NODE = 80;

interface Props {
  readonly model: ViewModel;
  readonly playback: PlaybackFrame;
  readonly exchange: Exchange;
  readonly onSelect: (key: string | undefined) => void;
}

export const MessageDetails = ({ model, playback, exchange, onSelect }: Props) => {
  const { key, type, from, to, sentAtMs, bytes, deliveries, repeated, missed, isOver, cause } =
    exchange;
  const { history } = playback;
  const lines = [
    ...history.between(sentAtMs - LOOKAHEAD_MS, sentAtMs - 1, MAX_LINES),
    ...history.between(sentAtMs - 1, sentAtMs + LOOKAHEAD_MS, MAX_LINES),
  ];
  const summary = summarise(exchange);
  return (
    <div class="message-details" data-message={key}>
      <section aria-label="Message">
        <h2>{formatMessageType(type)}</h2>
        {summary !== '' && <p>{summary}</p>}
        <p>
          <b>{from}</b> → <b>{to}</b> <span class="faint">{bytes} bytes</span>
        </p>
        <p>
          <button type="button" class="plain" onClick={() => model.pause(sentAtMs)}>
            <time>{formatTimestamp(sentAtMs)}</time>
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
        {deliveries.length === 0 && missed.length === 0 && (
          <p class="faint">No node has received this message.</p>
        )}
      </section>
      {exchange.hasSendLine && (
        <>
          <section aria-label="Cause">
            <h2>Caused by</h2>
            <Cause cause={cause} onSelect={onSelect} lines={lines} />
          </section>
          <section aria-label="Effects">
            <h2>Effects</h2>
            <Effects
              onSelect={onSelect}
              sentAtMs={sentAtMs}
              effects={findDirectEffects(key, lines)}
            />
          </section>
        </>
      )}
      <Contents key={key} model={model} exchange={exchange} />
    </div>
  );
};

const Arrivals = ({ exchange: { deliveries, sentAtMs } }: { exchange: Exchange }) => (
  <ul class="arrivals">
    {deliveries.map(({ node, atMs }) => (
      <li key={node}>
        {node} <span class="faint">+{Math.max(0, atMs - sentAtMs)} ms</span>
      </li>
    ))}
  </ul>
);

interface CauseProps {
  readonly cause: string | undefined;
  readonly onSelect: (key: string) => void;
  readonly lines: readonly JournalLine[];
}

const Cause = ({ cause, onSelect, lines }: CauseProps) => {
  if (cause === undefined)
    return <p class="faint">Triggered by a timer, an input or an operator.</p>;
  const sendLine = lines.find(
    (line) => line.kind === 'said' && `${line.node} ${line.id}` === cause,
  );
  const text = sendLine?.kind === 'said' ? formatMessageType(sendLine.type) : 'a message';
  return (
    <p>
      <button type="button" class="plain link" onClick={() => onSelect(cause)}>
        {text} from {cause.split(' ')[0]}
      </button>
    </p>
  );
};

interface EffectsProps {
  readonly effects: readonly Effect[];
  readonly sentAtMs: number;
  readonly onSelect: (key: string) => void;
}

const Effects = ({ effects, sentAtMs, onSelect }: EffectsProps) => {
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
              .slice(0, MAX_EFFECTS_PER_NODE)
              .map((effect, k) => (
                <li key={k}>
                  <span class="faint">+{Math.max(0, effect.t - sentAtMs)} ms</span>{' '}
                  <EffectText effect={effect} onSelect={onSelect} />
                </li>
              ))}
          </ul>
        </li>
      ))}
    </ol>
  );
};

const EffectText = ({ effect, onSelect }: { effect: Effect; onSelect: (key: string) => void }) => {
  if (effect.kind === 'said') {
    return (
      <button
        type="button"
        class="plain link"
        onClick={() => onSelect(`${effect.node} ${effect.id}`)}
      >
        sends {formatMessageType(effect.type)} to {effect.peer}
      </button>
    );
  }
  if (effect.kind === 'fact')
    return <span title={JSON.stringify(effect.event)}>{effect.event.type}</span>;
  return (
    <span>
      {effect.machine} enters{' '}
      <code>{labelState(effect.machine, formatStateValue(effect.value))}</code>
    </span>
  );
};

/**
 * Shows the message as it was sent on the wire. The payload is read from the journal if it was
 * recorded there, and otherwise from the data source's cache.
 */
const Contents = ({ model, exchange }: { model: ViewModel; exchange: Exchange }) => {
  const { key, type, from, contents } = exchange;
  const [fetched, setFetched] = useState<unknown>();
  const [hasFetched, setHasFetched] = useState(false);
  useEffect(() => {
    if (contents !== undefined) return;
    void model.source.contentsOf?.(key).then((result) => {
      setFetched(result);
      setHasFetched(true);
    });
  }, [model, key, contents]);
  const [incarnation, counter] = (key.split(' ')[1] ?? '').split('.').map(Number);
  const payload = contents ?? fetched;
  const envelope = { type, sender_id: from, incarnation, counter, payload };
  return (
    <section aria-label="JSON">
      <h2>JSON</h2>
      <pre>{JSON.stringify(envelope, null, 2)}</pre>
      {payload === undefined && hasFetched && (
        <p class="faint">The contents of this message are no longer available.</p>
      )}
      {payload === undefined && !model.source.contentsOf && (
        <p class="faint">This journal has no message contents. Use --contents to record them.</p>
      )}
    </section>
  );
};

/**
 * Finds a message by its key, even if it is not in the diagram or was sent after the displayed
 * time. The user can select such a later message from the list of another message's effects.
 */
export const findExchange = (key: string, playback: PlaybackFrame): Exchange | undefined => {
  const { history, t } = playback;
  const lines = history.between(t - LOOKBACK_MS, t + LOOKAHEAD_MS, MAX_LINES);
  // A granted pre-vote has the term of its request.
  const relevantLines = lines.filter(
    (line) =>
      !('id' in line) ||
      line.type === 'election.poll' ||
      `${line.kind === 'said' ? line.node : line.peer} ${line.id}` === key,
  );
  const district = history.at((lines[0]?.t ?? t) - 1);
  return collectExchanges({
    district,
    lines: relevantLines,
    untilMs: t,
    includesType: () => true,
  }).find((exchange) => exchange.key === key);
};
