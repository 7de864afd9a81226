/**
 * `greenwave order`: has intersections flash, go dark, stand at a stage or run by fixed times until
 * further notice, forces sensors and inputs, and lists what stands by order.
 */

import type { NatsOptions } from '../../integrations/nats/client/connection.ts';
import { readDistrict } from '../../runtime/files/district-file.ts';
import type { KeyOptions } from '../../runtime/keys/keyring.ts';
import { giveOrder } from '../../runtime/operator/give-order.ts';
import { ordersIn } from '../../runtime/operator/order-commands.ts';
import { computeOrderEnd, type Until } from '../../runtime/operator/order-end.ts';
import { OrderReports } from '../../runtime/operator/order-reports.ts';
import { DocumentedCommand, NOT_DONE } from '../options/documented-command.ts';
import { longDuration, timeToCome } from '../options/ends.ts';
import { operatorOptions } from '../options/options.ts';
import { readOrderWords } from '../options/order-words.ts';
import { withDistrict } from '../options/reach-district.ts';
import { orderListText, orderResultText } from '../output/order-text.ts';
import { printResult } from '../output/result.ts';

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
      printResult({ orders }, options, () => orderListText(orders, district.timeZone));
      process.exit(0);
    }
    const untilMs = computeOrderEnd(wish, district, options);
    const reports = new OrderReports();
    const joining = { ...options, onEvent: reports.see };
    const results = await withDistrict(district, joining, (observer) =>
      giveOrder({ observer, reports }, { ...read, wish, untilMs }),
    );
    printResult({ orders: results }, options, () =>
      results.map((result) => orderResultText(result, district)).join('\n'),
    );
    process.exit(results.every(({ lampsMs }) => lampsMs !== null) ? 0 : 1);
  });
