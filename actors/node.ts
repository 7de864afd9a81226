/**
 * Assembles a node: the one place where the machines meet a transport, a clock, a store and lamps.
 * The same `createNode` runs at the kerb, in a simulated city and in a page, because the caller
 * provides everything that touches the outside world.
 */
import { createActor, type InspectionEvent } from 'xstate';
import { lastIndexOf } from '../machines/consensus/log.ts';
import type { Replica } from '../machines/consensus/replica-state.ts';
import { concerns, type NodeMachines, nodeMachine } from '../machines/node.ts';
import type { Stored } from '../machines/stored-state.ts';
import type { Context as Arrivals } from '../machines/vehicle-detection/arrivals.ts';
import type { Forecast } from '../machines/vehicle-detection/platoon-forecast.ts';
import { ConfigError, type Problem } from '../protocol/assert.ts';
import { decode, PROTOCOL_VERSION } from '../protocol/cluster/codec.ts';
import {
  ALL,
  type BusEvent,
  type Emitted,
  type Message,
  type Send,
} from '../protocol/cluster/event.ts';
import type { Command, State } from '../protocol/cluster/log-commands.ts';
import type { Seal } from '../protocol/cluster/message-authentication.ts';
import { digestOf } from '../protocol/digest.ts';
import { forcedMsMax, intersectionOf } from '../protocol/district/queries.ts';
import type { District } from '../protocol/district/whole-district.ts';
import type { JournalLine } from '../protocol/journal/journal.ts';
import type { GroupForecast } from '../protocol/signal-forecast.ts';
import type { Transport } from '../transport/transport.ts';
import { busActor, createBusQueue, type OnBus, routingTableOf, type Stopwatch } from './bus/bus.ts';
import { Trace } from './bus/causality.ts';
import {
  type Clock,
  daysOf,
  localTimeIn,
  realClock,
  type Suspension,
  type WatchSuspension,
} from './bus/clock.ts';
import { lampsActor, lampsEvents, type OpenLamps } from './lamps.ts';
import { AlarmWatch } from './observability/alarm-watch.ts';
import type { Foresight } from './observability/foresight.ts';
import { createJournal } from './observability/journal.ts';
import { PlaceWatch } from './observability/place-watch.ts';
import { type Answer, RequestClient } from './request-client.ts';
import { noSensors, type OpenSensors, sensorsActor } from './sensors.ts';
import { type Store, storageActor, storageEvents } from './storage.ts';
import { clockActor } from './wake-up-timers.ts';
import type { RejectionLog } from './wire/rejection-log.ts';
import { wireActor, wireEvents } from './wire/wire.ts';

/** Everything through which a node touches the outside world. */
export interface NodeOptions {
  /** The node's name, unique in its district. */
  readonly id: string;
  readonly district: District;
  readonly transport: Transport;
  readonly store: Store;
  /** Connects to the lamp driver of the node's intersection. */
  readonly lamps: OpenLamps;
  /**
   * Connects to the sensors of the node's intersection. Without sensors the intersection runs by
   * its plan.
   */
  readonly sensors?: OpenSensors;
  readonly clock?: Clock;
  /**
   * Reports that the host was suspended and its clock stood still. Without it, the node assumes
   * that this never happens.
   */
  readonly suspension?: WatchSuspension;
  /**
   * Milliseconds since the Unix epoch, for journals and message headers. The only decision that
   * depends on it is which plan is due at this hour.
   */
  readonly wall?: () => number;
  /**
   * Minutes since midnight, for plans with hours of the day. By default the time in the district's
   * time zone, or in the host's where the district names none.
   */
  readonly minute?: () => number;
  readonly journal?: (line: JournalLine) => void;
  /** Whether the journal includes the content of messages. */
  readonly hasContents?: boolean;
  readonly inspect?: (event: InspectionEvent) => void;
  /** Measures how long each event of the bus takes. */
  readonly stopwatch?: Stopwatch | undefined;
  /**
   * Called when a part of the node failed. Its lamps end in red, and the node does nothing more.
   */
  readonly failed?: (reason: string) => void;
  /**
   * Turns bytes into messages. A simulation that sends the same bytes to hundreds of nodes can
   * decode them once and share the frozen result.
   */
  readonly decode?: typeof decode;
  /**
   * With keys, outgoing messages are authenticated and all others are rejected. The transport needs
   * the same keys for its connections.
   */
  readonly seal?: Seal | undefined;
  /**
   * The node has left its group for another. The caller must end it and start it again on the same
   * store.
   */
  readonly yielded?: (group: string) => void;
  /**
   * Other nodes know a later incarnation of this node, `by`, and no other node answers to its id.
   * The caller must end the node and start it again with an incarnation above `by`.
   */
  readonly outlived?: (by: number) => void;
  /** How often this process has already restarted for that reason. */
  readonly outbids?: number;
  /** Whether the node only observes: it follows the group without taking part. */
  readonly isObserver?: boolean;
  /** Forecasts its signals, and tells who asks. Without it, the node forecasts nothing. */
  readonly foresight?: Foresight;
}

type Watch = (event: Emitted & { at: number }, by?: string) => void;

/** A node. After `stop` or `kill` it cannot be started again. */
export interface GreenwaveNode {
  readonly id: string;
  start(): void;
  /**
   * Says goodbye, transfers leadership and leaves the lamps to end in red. Then everything ends.
   */
  stop(): Promise<void>;
  /** Ends everything at once without a message, as a killed process does. */
  kill(): void;
  /** The snapshot of one machine, or undefined when it does not run. */
  stateOf(concern: keyof typeof concerns): { value: unknown; context: unknown } | undefined;
  /**
   * Proposes `command` for the log. Resolves when the leader has appended or rejected it. That is
   * not yet a commit, and the answer can be lost together with the leader: watch
   * `replica.committed` for what is committed.
   */
  propose(command: Command): Promise<Answer>;
  /**
   * Reads the committed state under the leader's lease. Other nodes reject the read and name the
   * leader. A later read never returns an earlier state, whichever node answers.
   */
  read(): Promise<Reading>;
  /**
   * Asks all nodes what their lamps follow, and asks them to report changes for a while. Watch
   * `phases.tell` for the answers. A question may be lost, so repeat it. With `isOfForecasts` they
   * also send when their signals will change: watch `node.forecast`.
   */
  survey(forMs: number, isOfAlarms?: boolean, isOfForecasts?: boolean): void;
  /**
   * When the signal groups of this node turn green, and when their greens end; null while its lamps
   * follow nothing that is known ahead.
   */
  forecast(): GroupForecast[] | null;
  /**
   * Calls `heard` for every fact and request on the node's bus, with the name of the actor that
   * emitted it.
   */
  watch(heard: Watch): void;
  /**
   * Tells all nodes that `by` sees to what is wrong with an intersection, a sensor or a node. Watch
   * `node.alarms` for the answers, and repeat it until there is one.
   */
  acknowledge(about: string, by: string): void;
  /** Tells all nodes of vehicles on their way from another district. */
  tell(forecast: Forecast): void;
  /** What is wrong now. A caller may add what only it can see, such as a broken disk. */
  readonly alarms: Pick<AlarmWatch, 'standing' | 'raise' | 'end'>;
  /** How many messages were rejected, by reason and source. */
  rejections(): ReturnType<RejectionLog['counts']>;
}

/**
 * Events that concern the group's time or a lease. Before these are handled, the node has to know
 * whether its clock stood still.
 */
const isOfTime = ({ type }: { type: string }) =>
  type.startsWith('timekeeper.') || type.startsWith('lease.');

/** The state after all entries up to `index`, or the reason why it cannot be read. */
export type Reading =
  | { readonly state: State; readonly index: number }
  | Pick<Answer, 'problems' | 'transient'>;

/** The longest time that a stop may take, in milliseconds. */
const STOP_MS_MAX = 1500;

const problemsOf = ({ id, district, isObserver }: NodeOptions): Problem[] => {
  const problems: Problem[] = [];
  if (id === ALL || id.length === 0 || id.length > 64) {
    problems.push({ path: ['id'], message: `${JSON.stringify(id)} cannot be a node's id` });
  }
  if (!isObserver && !intersectionOf(district, id)) {
    const message = `no intersection of ${district.name} names ${id} as node`;
    problems.push({ path: ['id'], message });
  }
  return problems;
};

/** Throws one `ConfigError` that lists every problem. The node does not run before `start`. */
export const createNode = (
  options: NodeOptions,
  machines: NodeMachines = concerns,
): GreenwaveNode => {
  const problems = problemsOf(options);
  if (problems.length > 0) throw new ConfigError(problems);
  return compose(options, machines);
};

/** A contract that another group agreed on is not valid in this one. */
const storedIn = ({ contract, ...stored }: Stored): Stored => ({
  ...stored,
  contract: contract && contract.group === stored.group?.group ? contract : null,
});

const audience = routingTableOf(concerns, {
  clock: ['clock.wake', 'clock.ask'],
  storage: storageEvents,
  lamps: lampsEvents,
  wire: wireEvents,
});

const compose = (options: NodeOptions, machines: NodeMachines): GreenwaveNode => {
  const { id, district, store, clock = realClock, wall = Date.now } = options;
  const { name, discovery, links, plans } = district;
  const stored = storedIn(store.recovered);
  const intersection = intersectionOf(district, id) ?? null;
  const watchers: Watch[] = [];
  const write = options.journal ?? (() => {});
  const trouble = (message: string) => write({ t: wall(), node: id, kind: 'error', message });

  const trace = options.journal && new Trace();
  const { incarnation } = store;
  // Who gives the minute has a clock of its own, whose days do not depend on this host.
  const localTime = localTimeIn(district.timeZone ?? (options.minute && 'UTC'));
  const timeOfDay = () => {
    const wallMs = wall();
    const { minute, date } = localTime(wallMs);
    const days = daysOf(date, district.holidays ?? []);
    return { minute: options.minute?.() ?? minute, ...days, wallMs };
  };
  const hasContents = options.hasContents ?? false;
  const journal =
    trace && createJournal({ node: id, incarnation, trace, hasContents, wall, write });
  if (journal) watchers.push(journal.event);

  watchers.push((event) => {
    // Called later, because the bus has to finish the present event first.
    const soon = (act: () => void) => void clock.setTimeout(act, 0);
    if (event.type === 'merge.yielded') soon(() => options.yielded?.(event.group));
    if (event.type === 'membership.outlived') soon(() => options.outlived?.(event.by));
  });
  const fail = (reason: string) => {
    trouble(`fail-safe: ${reason}`);
    options.failed?.(reason);
  };

  let reply: { host: string; port: number } | undefined;
  watchers.push((event) => {
    if (event.type === 'wire.opened') reply = { host: event.host, port: event.port };
  });
  const tell = (message: Message, to: Send['to'] = ALL) => {
    const telling = { type: 'wire.send', to, message };
    send(telling);
  };
  const survey = (forMs: number, isOfAlarms = false, isOfForecasts = false) => {
    if (!reply) return;
    const wish = { ...(isOfAlarms && { alarms: true }), ...(isOfForecasts && { forecast: true }) };
    tell({ type: 'phases.ask', reply, forMs, ...wish });
  };

  const acknowledge = (about: string, by: string) => {
    if (reply) tell({ type: 'node.acknowledge', district: name, about, by, reply });
  };

  const alarms = new AlarmWatch({
    node: id,
    intersection: intersection?.id,
    wall,
    changed: (change) => write({ t: wall(), kind: 'alarm', ...change }),
  });
  const place = new PlaceWatch();
  const tellAlarms = ({ host, port }: { host: string; port: number }, more = {}) => {
    const standing = { alarms: alarms.standing(), ...place.standing(), ...more };
    tell({ type: 'node.alarms', district: name, ...standing }, { host, port });
  };
  const forecast = () => options.foresight?.forecast(stateOf, clock.now()) ?? null;
  const forecasts = options.foresight?.teller({
    clock,
    tell: ({ host, port }) => {
      const groups = forecast();
      if (!groups || !intersection) return;
      const of = { district: name, intersection: intersection.id };
      tell({ type: 'node.forecast', ...of, groups }, { host, port });
    },
  });
  if (!options.isObserver) {
    watchers.push((emitted) => {
      // Messages of others pass here too.
      const event = emitted as BusEvent;
      alarms.see(event);
      place.see(event);
      forecasts?.see(event);
      if (event.type === 'phases.ask' && event.forecast) {
        forecasts?.subscribe(event.reply, event.forMs);
      }
      if (event.type === 'membership.announce' && event.forecast) forecasts?.subscribe(event, 0);
      if (event.type === 'phases.ask' && event.alarms) {
        const arrivals = stateOf('arrivals')?.context as Arrivals | undefined;
        tellAlarms(event.reply, place.now(arrivals?.sensors ?? []));
      }
      if (event.type === 'membership.announce' && event.alarms) {
        if (alarms.standing().length > 0 || place.standing().orders) tellAlarms(event);
      }
      if (event.type !== 'node.acknowledge') return;
      if (alarms.acknowledge(event.about, event.by)) tellAlarms(event.reply);
    });
  }

  let rejections: RejectionLog['counts'] = () => [];
  const operator = new RequestClient((request) => lookFirst(request));
  watchers.push(operator.takeAnswer);

  const put = createBusQueue({
    audience,
    receiver: (concern) => actor.system.get(concern),
    now: clock.now,
    trace,
    stopwatch: options.stopwatch,
    observe: (event, by) => {
      for (const watch of watchers) watch(event as Emitted & OnBus, by);
    },
  });
  /** Puts an event on the bus, unless the node has ended. */
  const send = (event: { type: string; at?: number }, by?: string) => {
    if (actor.system.get('bus')) put(event, by);
  };
  /**
   * Checks for a suspended host before an event that depends on the clock, so that the report of
   * the suspension comes first.
   */
  let suspension: Suspension | undefined;
  const lookFirst = (event: { type: string; at?: number }, by?: string) => {
    suspension?.look();
    send(event, by);
  };

  const actor = createActor(
    nodeMachine.provide({
      actors: {
        ...machines,
        bus: busActor(concerns, send),
        clock: clockActor(clock, timeOfDay, (event) => lookFirst(event, 'clock')),
        storage: storageActor(store, (event) => send(event, 'storage')),
        lamps: lampsActor(options.lamps, digestOf, (event) => send(event, 'lamps')),
        sensors: sensorsActor(options.sensors ?? noSensors, (event) => send(event, 'sensors')),
        wire: wireActor({
          transport: options.transport,
          clock,
          timestamp: () => Math.floor(wall() / 1000),
          decode: options.decode ?? decode,
          seal: options.seal,
          logEnd: () => {
            const replica = stateOf('replica')?.context as Replica | undefined;
            return replica ? lastIndexOf(replica.log) : 0;
          },
          deliver: (event) => (isOfTime(event) ? lookFirst : send)(event, 'wire'),
          fail: (reason) => actor.send({ type: 'node.failed', reason }),
          trouble,
          rejections: (counts) => {
            rejections = counts;
          },
        }),
      },
    }),
    {
      clock,
      input: {
        id,
        incarnation,
        outbids: options.outbids ?? 0,
        store: store.id,
        district: name,
        contract: { timing: stored.contract?.contract.timing ?? district.timing, discovery },
        filed: district.timing,
        versions: [PROTOCOL_VERSION, PROTOCOL_VERSION],
        expect: district.expect ?? 1,
        isObserver: options.isObserver ?? false,
        intersection,
        links: [...links, ...(district.borders ?? [])].filter(({ from, to }) =>
          [from, to].includes(intersection?.id ?? ''),
        ),
        filedPlans: plans,
        forcedMsMax: forcedMsMax(district),
        stored,
      },
      ...(options.inspect && { inspect: options.inspect }),
    },
  );
  /** What waits until the node has said goodbye. */
  const leaving: (() => void)[] = [];
  actor.system.get('membership')?.subscribe({
    next: ({ value }: { readonly value: unknown }) => {
      if (value === 'left') for (const finish of leaving) finish();
    },
    // Errors are the supervisor's to report.
    error: () => {},
  });
  journal?.follow('node', actor);
  for (const concern of Object.keys(concerns)) {
    const machine = actor.system.get(concern);
    if (machine) journal?.follow(concern, machine);
  }
  actor.on('node.failed', ({ reason }) => fail(reason));
  actor.subscribe({ error: (error) => fail(String(error)) });

  const stateOf: GreenwaveNode['stateOf'] = (concern) => actor.system.get(concern)?.getSnapshot();
  const start = () => {
    actor.start();
    const jumped = (byMs: number): Emitted => ({ type: 'clock.jumped', byMs });
    suspension = options.suspension?.((byMs) => send(jumped(byMs)));
  };
  const end = () => {
    suspension?.stop();
    suspension = undefined;
  };
  const kill = () => {
    end();
    actor.stop();
    void store.close();
  };
  return {
    id,
    start,
    stop: () =>
      new Promise((resolve) => {
        const finish = () => {
          clock.clearTimeout(limit);
          end();
          if (actor.getSnapshot().status === 'active') actor.send({ type: 'node.stop' });
          void store.close().then(resolve);
        };
        const limit = clock.setTimeout(finish, STOP_MS_MAX);
        if (!actor.system.get('membership')) return finish();
        leaving.push(finish);
        send({ type: 'node.stopping' });
      }),
    kill,
    propose: (command) => operator.ask({ type: 'replica.request', command }),
    read: async () => {
      const { problems, transient } = await operator.ask({ type: 'lease.ask' });
      const replica = stateOf('replica')?.context as Replica | undefined;
      if (problems.length > 0 || !replica) return { problems, transient };
      // The replica has applied at least all entries that the answer counts.
      return { state: replica.state, index: replica.commit };
    },
    stateOf,
    survey,
    forecast,
    acknowledge,
    tell,
    alarms,
    rejections: () => rejections(),
    watch: (heard) => void watchers.push(heard),
  };
};
