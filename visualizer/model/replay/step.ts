/** Divides the events of a replay into steps. A step is a run of consecutive events. */
import type { DistrictView } from '../district-view.ts';
import { isBlocked } from '../network-view.ts';
import { type Arrow, type EventKind, RESPONSES, type ReplayEvent } from './event.ts';

/** Events that are further apart than this get steps of their own. */
const PAUSE_MS = 400;
/** A step tells at most this many kinds of response. */
const KINDS_MAX = 3;
/** The actions of one node that may share a step. */
const SERIES: readonly (readonly EventKind[])[] = [['append', 'replicate'], ['commit']];

export interface StepText {
  readonly title: string;
  readonly text: string;
  /** The rule behind the step, unless an earlier step has given it. */
  readonly rule?: string | undefined;
  /** A few words for each node that acts in this step. */
  readonly tags?: Readonly<Record<string, string>>;
}

/** The text of one event, with a few words for its nodes. */
export type Sentence = Omit<StepText, 'tags'> & { readonly tag?: string };

export interface Step extends StepText {
  readonly kind: EventKind | 'before' | 'omission' | 'uncommitted' | 'signals' | 'violation';
  /** What the text is made from. */
  readonly events?: readonly ReplayEvent[];
  readonly arrows?: readonly Arrow[];
  /** The indices of the log entries that the step is about. */
  readonly entries?: readonly number[];
  /** The time of the step's last event, and the district just after that event. */
  readonly atMs: number;
  readonly district: DistrictView;
  /** How many transitions of the replay have happened. Without it, all of them have. */
  readonly transitionCount?: number;
}

/** Returns the place of a response among the responses, or -1 for any other event. */
export const rankOf = ({ kind }: ReplayEvent): number =>
  (RESPONSES as readonly EventKind[]).indexOf(kind);

const canJoin = (run: readonly ReplayEvent[], event: ReplayEvent): boolean => {
  const last = run.at(-1);
  if (!last) return false;
  if (last.position === event.position) return true;
  if (event.line.t - last.line.t > PAUSE_MS) return false;
  // One fault of the network is recorded as a line for each link.
  if (event.fault && !('node' in event.fault))
    return run.every(({ fault }) => fault?.kind === event.fault?.kind);
  const series = SERIES.find((kinds) => kinds.includes(event.kind));
  if (series) return run.every(({ kind, node }) => series.includes(kind) && node === event.node);
  if (rankOf(event) < 0) return false;
  // A step tells its responses in the order of their ranks, so that must be each node's order.
  const isRepeated = ({ kind, peer, isGranted }: ReplayEvent) =>
    kind === event.kind &&
    (kind === 'suspicion' || (peer === event.peer && isGranted === event.isGranted));
  const isInOrder = (one: ReplayEvent) =>
    rankOf(one) >= 0 && (one.node !== event.node || rankOf(one) < rankOf(event) || isRepeated(one));
  return run.every(isInOrder) && new Set([...run, event].map(rankOf)).size <= KINDS_MAX;
};

/** Responses share a step, and so does a series. Any other action begins a step of its own. */
export const groupEvents = (events: readonly ReplayEvent[]): ReplayEvent[][] => {
  const runs: ReplayEvent[][] = [];
  for (const event of events) {
    const run = runs.at(-1);
    if (run && canJoin(run, event)) run.push(event);
    else runs.push([event]);
  }
  return runs;
};

/** Draws one arrow for each pair of nodes. What becomes of a message later is not shown. */
export const drawMessages = (messages: readonly Arrow[], district: DistrictView): Arrow[] => {
  const arrows = new Map<string, Arrow>();
  for (const message of messages) {
    for (const receiver of district.nodes.values()) {
      const [from, to] = [message.from, receiver.node];
      if (to === from || ![to, 'all'].includes(message.to)) continue;
      const isOut = receiver.standing === 'down' || receiver.standing === 'stalled';
      const isStopped =
        message.outcome !== 'received' && (isOut || isBlocked(district.network, from, to));
      arrows.set(`${from} ${to}`, { ...message, to, ...(isStopped && { outcome: 'sent' }) });
    }
  }
  return [...arrows.values()];
};
