/**
 * `greenwave order`: sets, ends and lists operator overrides: flash, dark mode, manual
 * control, fixed-time control, and forced sensors and inputs.
 */

import type { NatsOptions } from '../../gateways/city/client/connection.ts';
import { listCalls } from '../../protocol/district/log/calls.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { completeObstacle } from '../../protocol/district/status/obstacle.ts';
import { activeOrders } from '../../runtime/district/operator/order-commands.ts';
import {
  formatOrderEffect,
  formatOrderInForce,
} from '../../runtime/district/operator/order-effect-text.ts';
import type { LocalDeadline } from '../../runtime/district/operator/order-expiry.ts';
import { prepareOrder } from '../../runtime/district/operator/order-submission.ts';
import type { KeyOptions } from '../../runtime/keys/keyring.ts';
import { ClusterCommand } from '../options/cluster-command.ts';
import { auditOptions, readDistrictState, runInDistrict } from '../options/district-connection.ts';
import { UNKNOWN_OUTCOME, USAGE_OR_DISTRICT_ERROR } from '../options/documented-command.ts';
import { readInvocation } from '../options/invocation.ts';
import { warn } from '../options/operator-command.ts';
import { operatorOptions } from '../options/options.ts';
import { parseOrderArguments } from '../options/order-arguments.ts';
import { parseDurationWithUnit, parseEndTime } from '../options/order-expiry.ts';
import { formatOrderCommit, formatOrderList } from '../output/order-text.ts';

interface Options extends KeyOptions, Partial<NatsOptions> {
  readonly all?: true;
  readonly next?: true;
  readonly for?: number;
  readonly until?: LocalDeadline;
  readonly interface: string;
  readonly json?: true;
}

export const orderCommand: ClusterCommand = new ClusterCommand('order', { toleratesMistakes: true })
  .usage(
    '[options] [district]\n       greenwave order [options] <intersection> <order> [district]\n       greenwave order [options] --all <order> [district]',
  )
  .argument(
    '[args...]',
    'intersection (omit with --all), override to apply, and optionally the district file',
  )
  .option('--all', 'apply the override to all intersections of the district')
  .option('--next', 'with the `stage` override: advance to the next stage')
  .option(
    '--for <duration>',
    'end the override after this duration, such as 90s, 30m, 2h or 3d',
    parseDurationWithUnit,
  )
  .option(
    '--until <time>',
    'end the override at this time in the district’s time zone, such as 17:30 or 2026-12-24T17:30',
    parseEndTime,
  )
  .addOptions(auditOptions())
  .addOptions(operatorOptions())
  .document({
    notes: [
      'Without an override argument, the command lists the active overrides. The overrides ' +
        'are `flash` (the file’s flash display), `dark` (lamps off), `stage STAGE` or `stage --next` ' +
        '(manual control: the stage is held until the next command), and `fixed` (fixed-time ' +
        'control, ignoring sensors). `normal` ends these overrides. `flash`, `dark` and ' +
        '`stage` replace each other, and the command names what it replaces. A timed override only ' +
        'suspends the `flash` or `dark` of another author, which returns afterwards.',
      '**If people are working in the intersection:** `flash` and `dark` stay active until ' +
        'they expire or until any operator ends them; with `--insecure`, anyone who can reach a node is an operator. They survive a leader failure, a ' +
        'restart of a node or its host, and a power cut. Without `--for` or `--until`, only ' +
        'another operator command ends them. An override does not take effect immediately: ' +
        'each current green first runs for its minimum time, followed by amber and red ' +
        'clearance. Therefore, do not rely on the command output; wait until you see the lamps ' +
        'flash. If the command reports that an intersection did not respond, the override may ' +
        'not have reached it. If it reports that a node has not stored the override, a power ' +
        'cut may end it. That is always so at a node that runs with `--no-data`, and at real lamps ' +
        'whose store is in memory or on an overlay file system.',
      '`--all` is authorised and committed as a whole, and includes the intersections of the ' +
        'district file whose nodes are stopped. A duration counts elapsed time, whatever the ' +
        'clocks show, and needs a unit.',
      'To force a sensor reading, use `sensor SENSOR occupied` or `sensor SENSOR empty`. ' +
        'SENSOR is a sensor name as shown in alarms, or a lane or approach to select all of ' +
        'its sensors. To force an input, use `input preempt:GROUP` or `input call:GROUP`, ' +
        'followed by `on` or `off`. To use the hardware reading again, specify `normal` as the ' +
        'value. Forced values always expire, at the latest after `forcedHoursMax` in the ' +
        'district file (one day by default). While a preemption input is forced off, ' +
        'emergency vehicles cannot trigger preemption through it. `output OUTPUT on` ' +
        'switches no hardware: it is recorded as an `orders.changed` event in the journal, ' +
        'where an external program can read it and switch the output.',
    ],
    examples: [
      {
        does: 'Set a3 to flash during roadworks',
        run: 'greenwave order a3 flash --for 2h',
        prints: 'a3 flash: committed as entry 45 after 12 ms, until …\na3: shown after 9.4 s',
      },
      {
        does: 'List the active overrides',
        run: 'greenwave order',
        prints: `┌──────────────┬───────┬…
│ intersection │ order │ until…
├──────────────┼───────┼…
│ a3           │ flash │ …`,
      },
      {
        does: 'Return to normal control',
        run: 'greenwave order a3 normal',
        prints:
          'a3 normal: committed as entry 46 after 12 ms\na3: ends flash by …\na3: shown after 9.4 s',
      },
      {
        does: 'Advance a1 to the next stage under manual control, then return to normal',
        run: 'greenwave order a1 stage --next\ngreenwave order a1 normal',
        prints:
          'a1 stage s…: committed as entry 47 after 12 ms, until further notice\n' +
          'a1: shown after 9.4 s\na1 normal: …',
      },
    ],
    exits: {
      0: 'done: the override was committed, the lamps follow it, and a flash or dark override is in the cabinet’s store',
      1: 'pending: the override was committed, but the named intersections have not confirmed it, or have not stored it',
      2: `refused: the override never takes effect (${USAGE_OR_DISTRICT_ERROR})`,
      5: UNKNOWN_OUTCOME,
    },
  })
  .action(async (args: string[], options: Options) => {
    const { file, intersection, request: spec } = parseOrderArguments(args, options);
    const named = intersection === undefined ? [] : [intersection];
    const district = await orderCommand.selectDistrict(file, named);
    if (!spec) return listOrders(district, { ...options, file });
    const target = intersection === undefined ? {} : { intersection };
    const { result: orders, finish } = await runInDistrict(district, options, {
      file,
      about: intersection === undefined ? district.intersections.map(({ id }) => id) : named,
      prepare: prepareOrder(district, { ...target, spec }, { ...options, onWarning: warn }),
      committed: (results) => formatOrderCommit(results, district),
      settled: (results, id) =>
        results.filter((one) => one.intersection === id).map(formatOrderEffect)[0],
      inForce: formatOrderInForce,
    });
    const isDone = orders.every(({ outcome }) => outcome === 'done');
    finish(isDone ? 0 : 1, { outcome: isDone ? 'done' : 'pending', orders });
  });

const listOrders = async (
  district: District,
  options: Options & { readonly file: string | undefined },
): Promise<void> => {
  const invocation = readInvocation(options.file, options, district);
  const { result: list, finish } = await readDistrictState(district, options, async (session) => {
    const { client, reports } = session;
    if (client.leader() !== null) await client.catchUp?.();
    const ids = [...session.intersections().keys()];
    const found = await session.surveyObstacles(ids, { ignores: ['order', 'startUp'] });
    const obstacles = found.map((one) => completeObstacle(one, invocation));
    const orders = activeOrders(session.state());
    const tentative = activeOrders(client.tentativeState?.() ?? client.state());
    const known = new Set(orders.map(({ requestId }) => requestId));
    const uncommitted = tentative.filter(({ requestId }) => !known.has(requestId));
    // A gateway keeps the last report of a lost node.
    const isLost = (node: string) =>
      ids.some(
        (id) =>
          session.nodesAt(id).includes(node) &&
          session.findObstacle(id, { nodes: [node] })?.kind === 'nodeLost',
      );
    const current = [...reports.byNode].flatMap(([node, report]) =>
      report.calls?.length && !isLost(node) ? report : [],
    );
    const calls = listCalls(current, session.state());
    return { orders, uncommitted, calls, obstacles };
  });
  const filled = Object.entries(list).filter(([, items]) => items.length > 0);
  finish(
    0,
    { orders: [], ...Object.fromEntries(filled) },
    formatOrderList(list, district.timeZone),
  );
};
