/**
 * `greenwave order`: has intersections flash, go dark, stand at a stage or run by fixed times until
 * further notice, forces sensors and inputs, and lists what stands by order.
 */
import { intersectionsOf } from '../../machines/replicated-state/apply-command.ts';
import type { Command } from '../../protocol/cluster/log-commands.ts';
import { orderText } from '../../protocol/cluster/order-text.ts';
import type { Order } from '../../protocol/cluster/orders.ts';
import { forcedMsMax } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import { duration } from '../../runtime/durations.ts';
import { readDistrict } from '../../runtime/files/district-file.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import type { KeyOptions } from '../../runtime/keys/keyring.ts';
import {
  ANSWER_MS_MAX,
  commandsFor,
  doLampsFollow,
  exactWish,
  isFollowed,
  isForcing,
  type Link,
  nodesAt,
  ordersIn,
} from '../../runtime/operator/order-commands.ts';
import { OrderReports } from '../../runtime/operator/order-reports.ts';
import { DocumentedCommand, NOT_DONE } from '../options/documented-command.ts';
import { longDuration, nextTime, timeToCome, type Until } from '../options/ends.ts';
import type { NatsOptions } from '../options/nats-options.ts';
import { operatorOptions } from '../options/options.ts';
import { type OrderWords, readOrderWords, type Wish } from '../options/order-words.ts';
import { withDistrict } from '../options/reach-district.ts';
import { ordersTable, untilText } from '../output/orders-table.ts';

/** How long the lamps may take to follow: greens keep their minimum, amber and clearance. */
const LAMPS_MS_MAX = 120_000;
/** How many commands are proposed at once. */
const TOGETHER = 32;

interface Options extends KeyOptions, Partial<NatsOptions> {
  readonly all?: true;
  readonly next?: true;
  readonly for?: number;
  readonly until?: Until;
  readonly interface: string;
  readonly json?: true;
}

export const orderCommand: DocumentedCommand = new DocumentedCommand('order')
  .usage(
    '[options] [district]\n       greenwave order [options] <intersection> <order> [district]\n       greenwave order [options] --all <order> [district]',
  )
  .argument('[words...]', 'intersection (not with --all) and order, then the district file')
  .option('--all', 'for all intersections of the district')
  .option('--next', 'with stage: the one that follows')
  .option('--for <duration>', 'end after this time: 90s, 30m, 2h, 3d', longDuration)
  .option(
    '--until <time>',
    'end at this time, in the district’s time zone: 17:30, or 2026-12-24T17:30',
    timeToCome,
  )
  .addOptions(operatorOptions())
  .document({
    notes: [
      'Without an order, this lists what stands. Orders are: `flash` (yellow flash), `dark` (lamps off), `stage STAGE` or `stage --next` (manual control: the stage stays until the next order), `fixed` (fixed-time control, without sensors), and `normal`, which ends these. `flash`, `dark` and `stage` replace each other.',
      '**People in the junction:** `flash` and `dark` last until their end, or until an order ends them, whoever gave it. They go on when the leader dies, when a node or its host is restarted, and after a power cut. Without `--for` or `--until` nothing but another order ends them. The lamps change safely: every green keeps its minimum, amber and clearance first. So do not go by the command: wait until you see the lamps flash. If it says that an intersection does not answer, the order may not have reached it.',
      '`sensor SENSOR occupied` or `empty`, and `input preempt:GROUP` or `call:GROUP` with `on` or `off`, put your word in place of the hardware’s; `normal` takes it back. Sensors have the names that alarms show, or name a lane or an approach for all that senses there. What is forced always ends: after the time of the district file (`forcedHoursMax`, a day by default) at the latest. A preempt input that is forced off lets no train or fire engine through. Greenwave switches no outputs itself: `output OUTPUT on` is for programs beside it, which follow `orders.changed` in the journal.',
    ],
    examples: [
      {
        does: 'Let a3 flash yellow while people work there',
        run: 'greenwave order a3 flash --for 2h',
        prints: 'a3 yellow flash: agreed as entry 45 after 12 ms, lamps after 9.4 s, until …',
      },
      {
        does: 'Show what stands by order',
        run: 'greenwave order',
        prints: `┌──────────────┬──────────────┬──────────────────┐
│ intersection │ order        │ until            │
├──────────────┼──────────────┼──────────────────┤
│ a3           │ yellow flash │ …`,
      },
      {
        does: 'Go back to normal control',
        run: 'greenwave order a3 normal',
        prints: 'a3 normal: agreed as entry 46 after 12 ms, lamps after 9.4 s',
      },
      {
        does: 'Control a1 by hand: the next stage, which stays',
        run: 'greenwave order a1 stage --next\ngreenwave order a1 normal',
        prints:
          'a1 stage s…: agreed as entry 47 after 12 ms, lamps after 9.4 s, until another order\na1 normal: …',
      },
    ],
    exits: {
      0: 'agreed, and the lamps follow it',
      1: 'agreed, but an intersection did not answer or its lamps did not follow in time',
      2: NOT_DONE,
    },
  })
  .action(async (words: string[], options: Options) => {
    const read = readOrderWords(words, options);
    const district = readDistrict(read.file);
    const { wish } = read;
    if (!wish) {
      const joining = { ...options, onlyWatches: true };
      const orders = await withDistrict(district, joining, async (observer) =>
        ordersIn(observer.state()),
      );
      print(options.json ? JSON.stringify({ orders }) : listText(orders, district.timeZone));
      process.exit(0);
    }
    const untilMs = endOf(wish, district, options);
    const reports = new OrderReports();
    const joining = { ...options, onEvent: reports.see };
    const results = await withDistrict(district, joining, (observer) =>
      give({ observer, reports }, { ...read, wish, untilMs }),
    );
    if (options.json) print(JSON.stringify({ orders: results }));
    for (const result of options.json ? [] : results) print(resultText(result, district));
    process.exit(results.every(({ lampsMs }) => lampsMs !== null) ? 0 : 1);
  });

const print = (text: string): void => {
  process.stdout.write(`${text}\n`);
};

const listText = (orders: readonly Order[], timeZone: string | undefined): string =>
  orders.length === 0
    ? 'No order stands: all intersections have normal control.'
    : ordersTable(orders, timeZone);

/** When the order ends, in milliseconds since the Unix epoch; undefined if another order ends it. */
const endOf = (wish: Wish, district: District, options: Options): number | undefined => {
  const nowMs = Date.now();
  const { for: forMs, until } = options;
  if (forMs !== undefined && until !== undefined) {
    throw new OperatorError('--for and --until name the same end: say one of them');
  }
  const isEnd = wish.order === 'normal' || (isForcing(wish) && wish.on === undefined);
  if (isEnd && (forMs ?? until) !== undefined) {
    throw new OperatorError('normal control has no end: leave out --for and --until');
  }
  const untilMs =
    forMs !== undefined ? nowMs + forMs : until && nextTime(until, nowMs, district.timeZone);
  if (isEnd || !isForcing(wish)) return untilMs;
  const lastMs = nowMs + forcedMsMax(district);
  if (untilMs !== undefined && untilMs > lastMs) {
    const hours = forcedMsMax(district) / 3_600_000;
    throw new OperatorError(
      `what is forced ends after ${hours} h at the latest (forcedHoursMax in the district file)`,
    );
  }
  return untilMs ?? lastMs;
};

interface Task extends OrderWords {
  readonly wish: Wish;
  readonly untilMs: number | undefined;
}

/** What came of an order at one intersection, as printed with `--json`. */
interface OrderResult extends Wish {
  readonly intersection: string;
  readonly untilMs?: number;
  readonly index: number;
  readonly commitMs: number;
  /** From the command until all nodes of the intersection knew of it, and until its lamps followed. */
  readonly knownMs: number | null;
  readonly lampsMs: number | null;
}

/** Commits the order for each intersection, and waits until their lamps follow. */
const give = async (link: Link, { intersection, wish, untilMs }: Task): Promise<OrderResult[]> => {
  const state = link.observer.state();
  const known = intersectionsOf(state)
    .map(({ id }) => id)
    .sort();
  if (intersection !== undefined && !known.includes(intersection)) {
    throw new OperatorError(
      `no intersection ${intersection}; the district has ${known.join(', ')}`,
    );
  }
  const places = intersection === undefined ? known : [intersection];
  const exact = await exactWish(link, places[0] ?? '', wish);
  const tasks = places.flatMap((place) => {
    const commands = commandsFor(state, { place, wish: exact, untilMs });
    return commands.length > 0 ? [{ place, commands }] : [];
  });
  if (tasks.length === 0) {
    const what =
      wish.order === 'normal' ? 'normal control' : `no order for ${wish.order} ${wish.of}`;
    throw new OperatorError(
      `${intersection ?? 'every intersection'} has ${what} already: greenwave order lists what stands`,
    );
  }
  const given: Given[] = [];
  for (let k = 0; k < tasks.length; k += TOGETHER) {
    const some = tasks.slice(k, k + TOGETHER);
    given.push(...(await Promise.all(some.map((task) => commitAll(link, task)))));
  }
  return Promise.all(given.map((one) => follow(link, one, exact)));
};

/** The commands for one intersection, and how they were agreed on. */
interface Given {
  readonly place: string;
  readonly commands: readonly Command[];
  readonly sinceMs: number;
  readonly index: number;
  readonly commitMs: number;
}

const commitAll = async (
  { observer }: Link,
  { place, commands }: Pick<Given, 'place' | 'commands'>,
): Promise<Given> => {
  const sinceMs = performance.now();
  const committed = await Promise.all(commands.map((command) => observer.commit(command)));
  const last = Math.max(...committed.map(({ index }) => index));
  return { place, commands, sinceMs, index: last, commitMs: performance.now() - sinceMs };
};

const follow = async (
  { observer, reports }: Link,
  { place, commands, sinceMs, index, commitMs }: Given,
  wish: Wish,
): Promise<OrderResult> => {
  const nodes = nodesAt(observer.state(), place);
  const told = () => nodes.map((node) => reports.places.get(node));
  const isKnown = () =>
    nodes.length > 0 &&
    told().every((report) => report && commands.every((one) => isFollowed(one, report.orders)));
  const knows = await reports.until(observer, isKnown, ANSWER_MS_MAX);
  const knownMs = knows ? performance.now() - sinceMs : null;
  const found = intersectionsOf(observer.state()).find(({ id }) => id === place);
  const isLit = () =>
    !!found && told().every((report) => doLampsFollow(wish, report?.lamps ?? {}, found));
  const isDone = knows && (await reports.until(observer, isLit, LAMPS_MS_MAX));
  const lampsMs = isDone ? performance.now() - sinceMs : null;
  const [first] = commands;
  const untilMs = first?.kind === 'order.give' ? first.untilMs : undefined;
  const end = untilMs === undefined ? {} : { untilMs };
  return { intersection: place, ...wish, ...end, index, commitMs, knownMs, lampsMs };
};

const resultText = (result: OrderResult, { timeZone }: District): string => {
  const { intersection, order, of, on, untilMs, index, commitMs, knownMs, lampsMs } = result;
  const isEnded = order !== 'normal' && isForcing(result) && on === undefined;
  const what =
    order === 'normal'
      ? order
      : isEnded
        ? `${order} ${of} normal`
        : orderText({ ...result, order });
  const agreed = `${intersection} ${what}: agreed as entry ${index} after ${duration(commitMs)}`;
  if (knownMs === null) {
    return `${agreed}, but ${intersection} does not answer. It may be cut off from the district and not know of it: look there`;
  }
  if (lampsMs === null) return `${agreed}, but its lamps do not show it yet`;
  const done = isForcing(result)
    ? `known there after ${duration(knownMs)}`
    : `lamps after ${duration(lampsMs)}`;
  const end = order === 'normal' || isEnded ? '' : `, until ${untilText(untilMs, timeZone)}`;
  return `${agreed}, ${done}${end}`;
};
