/**
 * `greenwave preempt`: gives green to an emergency vehicle, at one intersection or along a route.
 * The call is committed to the district's replicated log. With `--local`, the command instead sets
 * the cabinet's preemption input, which does not require consensus.
 */

import type { NatsOptions } from '../../gateways/city/client/connection.ts';
import type { Stop } from '../../protocol/district/log/route.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import type { Obstacle } from '../../protocol/district/status/obstacle.ts';
import { setCabinetInputs } from '../../runtime/district/operator/cabinet-input.ts';
import { parseRoute, resolveLegs } from '../../runtime/district/operator/command-targets.ts';
import { clearCalls } from '../../runtime/district/operator/preemption.ts';
import {
  GREEN_TIMEOUT_MS,
  trackCalls,
} from '../../runtime/district/operator/preemption-tracking.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import type { KeyOptions } from '../../runtime/keys/keyring.ts';
import { ClusterCommand } from '../options/cluster-command.ts';
import { auditOptions, awaitRegistration, runInDistrict } from '../options/district-connection.ts';
import { UNKNOWN_OUTCOME, USAGE_OR_DISTRICT_ERROR } from '../options/documented-command.ts';
import { rejectFileAsName } from '../options/omitted-name.ts';
import { runOperatorCommand } from '../options/operator-command.ts';
import { operatorOptions, parseShortDuration } from '../options/options.ts';
import {
  formatCallCommit,
  formatCallsInForce,
  formatClearedCalls,
  formatLocalCall,
  formatPreemptionCall,
} from '../output/preemption-text.ts';

const DEFAULT_DURATION_S = 60;

interface Options extends KeyOptions, Partial<NatsOptions> {
  readonly for: number;
  readonly route?: string;
  readonly clear?: true;
  readonly local?: true;
  readonly interface: string;
  readonly json?: true;
}

export const preemptCommand: ClusterCommand = new ClusterCommand('preempt', {
  toleratesMistakes: true,
})
  .usage(
    '[options] <intersection> <group> [district]\n       greenwave preempt [options] --route <stops> [district]',
  )
  .argument(
    '[args...]',
    'intersection and signal group (omit with --route), and optionally the district file',
  )
  .option(
    '--for <seconds>',
    'time after which the preemption call expires, unless it is cleared first',
    parseShortDuration,
    DEFAULT_DURATION_S,
  )
  .option(
    '--route <stops>',
    'preempt a route: INTERSECTION:GROUP,INTERSECTION:GROUP,… in the order of travel',
  )
  .option('--clear', 'clear the preemption call')
  .option(
    '--local',
    'set the preemption input of the cabinet on this host; works without a connection to ' +
      'the district',
  )
  .addOptions(auditOptions())
  .addOptions(operatorOptions())
  .document({
    notes: [
      'The lamps change safely: every green completes its minimum time, amber and red ' +
        'clearance. A stage that contains GROUP then stays green until the call is cleared or ' +
        'expires. A second call for the same intersection and group renews the first: it sets ' +
        'the end anew, and the call keeps its place. The ' +
        'command exits when the lamps are green, and the call stays active. A call that cannot be ' +
        'served stays in force only until it expires.',
      'With `--route`, each intersection is preempted early enough to turn green before ' +
        'the vehicle arrives, based on the link lengths and speeds in the district file. An ' +
        'intersection without a known link is preempted immediately.',
      '`--local` does not require consensus. The cabinet’s preemption input works even if the ' +
        'node is disconnected. By default (`preemptRanks`), it takes precedence over all calls ' +
        'in the replicated log.',
      'For a shared intersection, the command shows when each node received the call, ended ' +
        'its conflicting green and turned green. That can take about 30 seconds, and even ' +
        '`--local` needs a leader there. See docs/operate/shared-intersections.md.',
    ],
    examples: [
      {
        does: 'Preempt a3 for a fire engine approaching from the west',
        run: 'greenwave preempt a3 W-sr',
        prints: `a3 W-sr: committed as entry 45 after 12 ms
a3 W-sr: green after 4.7 s`,
      },
      {
        does: 'Clear the call',
        run: 'greenwave preempt a3 W-sr --clear',
        prints: `a3 W-sr: cleared as entry 46 after 12 ms`,
      },
      {
        does: 'Preempt a route',
        run: 'greenwave preempt --route a1:W-s,a2:W-sr,a3:W-sr',
        prints: `a1 W-s: committed as entry 47 after 12 ms
a2 W-sr: committed as entry 48 after 13 ms…
a3 W-sr: committed as entry 49 after 13 ms, starts after 19.2 s
…
a3 W-sr: green after 26.3 s…`,
      },
    ],
    exits: {
      0: 'the lamps turned green, or the call was cleared',
      1: 'the lamps did not turn green in time',
      2: USAGE_OR_DISTRICT_ERROR,
      5: UNKNOWN_OUTCOME,
    },
  })
  .action(async (args: string[], options: Options) => {
    const { route, file } = parseRouteArguments(args, options);
    if (options.local && options.nats !== undefined) {
      throw new OperatorError(
        '--local uses the cabinet on this host and cannot be combined with --nats',
      );
    }
    const district = await preemptCommand.selectDistrict(
      file,
      route.map(({ intersection }) => intersection),
    );
    const run = options.local ? runLocal : options.clear ? runClear : runCalls;
    await run({ district, file, route }, options);
  });

const parseRouteArguments = (args: readonly string[], { route }: Options) => {
  if (route !== undefined) {
    if (args.length > 1) {
      const extraArguments = args.slice(0, 2).join(' ');
      throw new OperatorError(
        `--route already specifies the intersections and groups; remove "${extraArguments}"`,
      );
    }
    return { route: parseRoute(route), file: args[0] };
  }
  const [intersection, group, file, ...rest] = args;
  if (intersection === undefined || group === undefined || rest.length > 0) {
    throw new OperatorError(
      'specify an intersection and a signal group, optionally followed by the district file',
    );
  }
  if (file === undefined) rejectFileAsName('group', group);
  return { route: [{ intersection, group }], file };
};

interface Request {
  readonly district: District;
  readonly file: string | undefined;
  readonly route: readonly Stop[];
}

const exitCodeOf = (calls: readonly { readonly greenMs: number | null }[]): number =>
  calls.every(({ greenMs }) => greenMs !== null) ? 0 : 1;

/** Sets or clears the preemption inputs of the cabinets on this host. */
const runLocal = async ({ district, file, route }: Request, options: Options) => {
  const active = options.clear !== true;
  const input = { input: 'preempt', active, forMs: options.for * 1000 } as const;
  const command = setCabinetInputs(district, route, { ...input, limitMs: GREEN_TIMEOUT_MS });
  const endMs = performance.now() + input.forMs;
  const { result: calls, finish } = await runOperatorCommand(command, options, {
    file,
    committed: () =>
      active
        ? route.map((stop) => `${stop.intersection} ${stop.group}: input set`).join('\n')
        : undefined,
    settled: (all, k) => all.map((call) => formatLocalCall(call, { district, active }))[Number(k)],
    inForce: () =>
      performance.now() < endMs
        ? `The input stays set until its ${options.for} s have passed.`
        : undefined,
  });
  finish(exitCodeOf(calls), { local: true, cleared: !active, calls });
};

const runClear = async ({ district, file, route }: Request, options: Options) => {
  const { result: calls, finish } = await runInDistrict(district, options, {
    file,
    about: route.map(({ intersection }) => intersection),
    prepare: (session) => clearCalls(session, resolveLegs(session.state(), route, options.for)),
    committed: (cleared) => formatClearedCalls(cleared, route),
  });
  finish(0, { local: false, cleared: true, calls });
};

const adviseLocal = ({ kind, intersection }: Obstacle): string | undefined =>
  intersection === undefined || kind === 'nodeLost'
    ? 'If the cabinet’s own node runs, this command with --local there needs no network or majority, except at a shared intersection'
    : undefined;

const runCalls = async ({ district, file, route }: Request, options: Options) => {
  const { result: calls, finish } = await runInDistrict(district, options, {
    file,
    about: route.map(({ intersection }) => intersection),
    prepare: async (session) => {
      await awaitRegistration(session, route);
      return trackCalls(session, resolveLegs(session.state(), route, options.for));
    },
    committed: (all) => all.map(formatCallCommit).join('\n'),
    settled: (all, k) =>
      all.map((call) => formatPreemptionCall(call, options.json ? 'stderr' : 'stdout'))[Number(k)],
    inForce: formatCallsInForce,
    advise: adviseLocal,
  });
  finish(exitCodeOf(calls), { local: false, cleared: false, calls });
};
