/**
 * One district's gateway to its city: it keeps telling the server beside the district how the
 * district is, and what has happened. It has neither a connection nor a clock of its own, so that
 * simulated cities run the same gateway.
 */
import { createActor } from 'xstate';
import type { Alarm, DistrictAlarm } from '../../protocol/alarms.ts';
import type { Emitted, Heard } from '../../protocol/cluster/event.ts';
import type { State } from '../../protocol/cluster/log-commands.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import {
  eventOfEntry,
  eventsOfAlarms,
  type Known,
  mapOf,
  newsOf,
  summaryOf,
  type Teller,
} from './district-report.ts';
import type { CityEvent, DistrictMap, Summary } from './messages.ts';
import { outboxMachine } from './outbox.ts';

/** How often the centre hears of the district, and how often it is looked for changes. */
const SUMMARY_MS = 10_000;
const LOOK_MS = 1_000;
const MAP_MS = 60_000;
/** An alarm may have come and gone in this time. In milliseconds. */
const UNWATCHED_MS = 3 * SUMMARY_MS;
/** The pause after a server that did not answer. In milliseconds. */
const AGAIN_MS = 5_000;

/** The server beside the district, or a simulated one. Nothing here may throw. */
export interface Engine {
  /** Keeps an event, unless it has one of this id. Calls back with whether the server has it. */
  readonly keep: (event: CityEvent, done: (isKept: boolean) => void) => void;
  /** Replaces the last summary or map. Another follows, so a failure is of no account. */
  readonly replace: (message: Summary | DistrictMap) => void;
  /** The last summary by any gateway: null if there is none, undefined if no answer came. */
  readonly lastSummary: (done: (summary: Summary | null | undefined) => void) => void;
}

/** XState's clock, and the time of day. */
export interface GatewayClock {
  readonly setTimeout: (act: () => void, ms: number) => unknown;
  readonly clearTimeout: (timer: never) => void;
  /** Milliseconds since the Unix epoch. */
  readonly wall: () => number;
}

interface GatewayOptions {
  readonly district: District;
  readonly engine: Engine;
  readonly clock: GatewayClock;
  /** The name of this gateway, different for each run. */
  readonly gateway: string;
  /** Hears every event as it is told. */
  readonly tell?: (event: CityEvent) => void;
}

/** What the replica of an observer knows. */
export interface Followed {
  readonly state: State;
  readonly leader?: string | null;
  readonly term: number;
  readonly commit: number;
}

/** Whether something may have happened since this summary that nobody has told. */
const hasMissed = (
  { commit, atMs, toldMs }: Summary,
  begin: Pick<Summary, 'commit' | 'atMs'>,
): boolean => begin.commit > commit || toldMs < atMs || begin.atMs - atMs >= UNWATCHED_MS;

export class Gateway {
  readonly #options: GatewayOptions;
  readonly #outbox;
  readonly #alarms = new Map<string, readonly Alarm[]>();
  readonly #view = new Set<string>();
  #follow: (() => Followed | undefined) | undefined;
  #told: readonly DistrictAlarm[] = [];
  #group = '';
  /** The last entry of the log that it has seen, and when. */
  #last = { index: 0, atMs: 0 };
  #news = '';
  #summaryAtMs = Number.NEGATIVE_INFINITY;
  #mapAtMs = Number.NEGATIVE_INFINITY;
  #isClosed = false;

  constructor(options: GatewayOptions) {
    this.#options = options;
    const { engine, clock } = options;
    this.#outbox = createActor(outboxMachine, { clock: clock as never });
    this.#outbox.on('engine.write', ({ event, number }) =>
      engine.keep(event, (isKept) => {
        // The answer may come after the end.
        if (!this.#isClosed)
          this.#outbox.send({ type: isKept ? 'engine.kept' : 'engine.failed', number });
      }),
    );
    this.#outbox.on('outbox.lost', ({ events }) => {
      const { gateway, atMs } = this.#teller();
      const id = `lost ${gateway} ${atMs}`;
      // The machine is not through with the event that filled it.
      clock.setTimeout(
        () => this.#write({ id, kind: 'unwatched', text: `${events} events were lost` }),
        0,
      );
    });
    this.#outbox.start();
  }

  /** Receives every event of the observer's bus, from before the district is found. */
  record = (event: (Emitted | Heard) & { at: number }): void => {
    switch (event.type) {
      case 'genesis.formed':
        this.#group = event.group;
        this.#last = { index: 0, atMs: 0 };
        return;
      case 'membership.joined':
        this.#view.add(event.peer);
        return;
      case 'membership.left':
        this.#view.delete(event.peer);
        this.#alarms.delete(event.peer);
        return;
      case 'node.alarms':
        this.#alarms.set(event.from, event.alarms);
        return;
      case 'replica.committed': {
        this.#skipTo(event.index - 1);
        this.#last = { index: event.index, atMs: this.#teller().atMs };
        const entry = eventOfEntry(this.#teller(), { ...event, group: this.#group });
        if (entry) this.#write({ ...entry, ...(!this.#follow && { isEarlier: true }) });
      }
    }
  };

  /** The district is found. `follow` gives what its replica knows now. */
  open(follow: () => Followed | undefined): void {
    this.#follow = follow;
    const { commit = 0 } = follow() ?? {};
    const begin = { commit, atMs: this.#options.clock.wall() };
    this.#last = { index: commit, atMs: begin.atMs };
    this.#watchFrom(begin);
  }

  /**
   * Begins to tell. Before, it says for how long nobody watched, unless another gateway goes on and
   * gets everything told that it saw until then.
   */
  #watchFrom(begin: Pick<Summary, 'commit' | 'atMs'>, before?: Summary): void {
    if (this.#isClosed) return;
    const { engine, clock } = this.#options;
    engine.lastSummary((last) => {
      const isOver = last?.atMs === before?.atMs;
      if (last === undefined) clock.setTimeout(() => this.#watchFrom(begin, before), AGAIN_MS);
      else if (last === null || last.toldMs >= begin.atMs) this.#look();
      else if (!isOver) clock.setTimeout(() => this.#watchFrom(begin, last), SUMMARY_MS + LOOK_MS);
      else {
        if (hasMissed(last, begin)) {
          const { toldMs: sinceMs } = last;
          const { atMs } = begin;
          const id = `unwatched ${sinceMs} ${atMs}`;
          const text = 'no gateway watched the district';
          this.#write({ id, kind: 'unwatched', text, sinceMs, atMs });
        }
        this.#look();
      }
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#outbox.stop();
  }

  /**
   * The log goes on after `index`. An observer that was behind may get a snapshot of the state, and
   * never the entries before it.
   */
  #skipTo(index: number): void {
    const { index: last, atMs: sinceMs } = this.#last;
    if (last === 0 || index <= last) return;
    const id = `entries ${this.#group} ${last + 1} ${index}`;
    const text = `entries ${last + 1} to ${index} of the log were not seen`;
    this.#write({ id, kind: 'unwatched', text, sinceMs });
  }

  #teller(): Teller {
    const { district, gateway, clock } = this.#options;
    return { district: district.name, gateway, atMs: clock.wall() };
  }

  #write(told: Partial<CityEvent> & Pick<CityEvent, 'id' | 'kind' | 'text'>): void {
    if (this.#isClosed) return;
    const event = { ...this.#teller(), ...told };
    this.#options.tell?.(event);
    this.#outbox.send({ type: 'outbox.add', event });
  }

  #look(): void {
    if (this.#isClosed) return;
    const { engine, clock, district } = this.#options;
    clock.setTimeout(() => this.#look(), LOOK_MS);
    const known = this.#known();
    if (!known) return;
    const teller = this.#teller();
    if (known.commit >= this.#last.index) {
      this.#skipTo(known.commit);
      this.#last = { index: known.commit, atMs: teller.atMs };
    }
    for (const event of eventsOfAlarms(teller, this.#told, known.alarms)) this.#write(event);
    this.#told = known.alarms;
    if (teller.atMs - this.#mapAtMs >= MAP_MS) {
      this.#mapAtMs = teller.atMs;
      engine.replace(mapOf(teller, district));
    }
    const [oldest] = this.#outbox.getSnapshot().context.waiting;
    const toldMs = Math.min(teller.atMs, oldest?.event.atMs ?? teller.atMs);
    const summary = summaryOf(teller, { ...known, toldMs });
    const news = newsOf(summary);
    if (news === this.#news && teller.atMs - this.#summaryAtMs < SUMMARY_MS) return;
    this.#news = news;
    this.#summaryAtMs = teller.atMs;
    engine.replace(summary);
  }

  #known(): Omit<Known, 'toldMs'> | undefined {
    const followed = this.#follow?.();
    if (!followed) return undefined;
    const alarms = [...this.#alarms].flatMap(([node, list]) =>
      list.map((alarm) => ({ ...alarm, node })),
    );
    return { ...followed, alarms, leader: followed.leader ?? null, view: [...this.#view] };
  }
}
