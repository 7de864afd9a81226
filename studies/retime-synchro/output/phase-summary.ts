/** The settings of each phase of a retimed signal, and what an engineer must check about them. */
import { type Controller, isActuated } from '../../../formats/synchro/utdf/controller.ts';
import { formatMovement, isLeftTurn, isOncoming } from '../../../formats/synchro/utdf/movements.ts';
import type { Phase } from '../../../formats/synchro/utdf/phases.ts';
import { changeOf, wrapToCycle } from '../../../machines/signals/timing-search/model/phases.ts';
import { roundToMs } from '../../../protocol/arithmetic.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { isUncoordinated, RECALLS } from '../analysis/network.ts';
import type { SplitLimit } from '../limits/split-limits.ts';
import type { SignalResult } from '../retime-utdf.ts';

export type PhaseSummary = ReturnType<typeof summarisePhases>[number];

/** The lower limit that the MUTCD recommends. */
const YELLOW_MIN_S = 3;

export const summarisePhases = ({ signal, limits, timing, running }: SignalResult) =>
  limits.map((limit, k) => {
    const { phase, minimumS, walkS, dontWalkS } = limit;
    const timed = timing.after.phases[k] ?? phase;
    return {
      number: phase.number,
      barrier: phase.barrier,
      ring: phase.ring,
      position: timed.position,
      positionBefore: phase.position,
      movements: listMovements(timing.before, phase.number),
      splitS: { before: phase.splitS, after: timed.splitS },
      averageGreenS: {
        before: running.before.meanGreensS[k] ?? 0,
        after: running.after.meanGreensS[k] ?? 0,
      },
      minimumSplitS: minimumS,
      shortfall: classifyShortfall(limit, timed.splitS),
      minGreenS: phase.minGreenS,
      yellowS: phase.amberS,
      allRedS: phase.redClearanceS,
      walkS,
      pedestrianClearanceS: dontWalkS,
      ...describeGreen(timing.after, timed),
      ...(isActuated(timing.after) && {
        recall: RECALLS[phase.recall] ?? ('none' as const),
        passageS: phase.gapS,
        hasDualEntry: signal.timing.phases[k]?.hasDualEntry === true,
      }),
    };
  });

/**
 * The force-off is the point in the cycle at which a green ends at the latest (Signal Timing Manual,
 * chapter 6). For a coordinated phase, it is the yield point. Synchro calls it `LocalYield` and `Yield`.
 */
const describeGreen = (controller: Controller, phase: Phase) => {
  const { control, cycleS, offsetS, referencePhases } = controller;
  const maxGreenS = roundToMs(phase.splitS - changeOf(phase));
  const endS = phase.startS + maxGreenS;
  const sideMode = phase.isForcedOffByClock ? ('fixed' as const) : ('floating' as const);
  const mode = referencePhases.includes(phase.number) ? ('coordinated' as const) : sideMode;
  return {
    maxGreenS,
    /** The start of the green in the local cycle, if all phases run for their splits. */
    startS: phase.startS,
    forceOff: isUncoordinated(controller)
      ? undefined
      : {
          localS: wrapToCycle(endS, cycleS),
          systemS: wrapToCycle(endS + offsetS, cycleS),
          mode: control === 'coordinated' ? mode : undefined,
          /** True if the green may outlast `maxGreenS`, because it may start early. */
          inhibitsMaximum: control === 'coordinated' && mode === 'fixed',
        },
  };
};

/** Says why a split is too short, if it is. Only a crossing that runs on call is not required. */
const classifyShortfall = ({ phase, minimumS, required }: SplitLimit, splitS: number) => {
  if (required.some(({ neededS }) => splitS < neededS)) return 'unmet-limit';
  if (splitS >= minimumS) return undefined;
  const greenS = roundToMs(splitS - changeOf(phase));
  const isForCrossing = greenS >= phase.minGreenS && greenS < phase.walkS + phase.flashingDontWalkS;
  return isForCrossing ? 'crossing-on-call' : 'minimum';
};

/** Lists the protected movements of a phase or, if it has none, the permitted ones. */
const listMovements = ({ movements }: Controller, number: number): string[] => {
  const own = movements.filter(({ protectedBy }) => protectedBy.includes(number));
  const listed =
    own.length > 0 ? own : movements.filter(({ permittedBy }) => permittedBy.includes(number));
  return [...new Set(listed.map(formatMovement))];
};

/** Lists what an engineer must check before entering the timing. `imported` has the new timing. */
export const listFlags = (result: SignalResult, imported: Intersection | undefined) => [
  ...summarisePhases(result).flatMap(listPhaseFlags),
  ...(imported ? listYellowTraps(imported, result.timing.after) : []),
];

const listPhaseFlags = (phase: PhaseSummary) => {
  const { number, minimumSplitS, yellowS, allRedS, movements } = phase;
  const { before, after } = phase.splitS;
  const outcome =
    after < minimumSplitS
      ? `it is not shortened, and at ${after} s is still below it`
      : 'the new split meets it';
  const flags = [
    [
      'below-minimum',
      before < minimumSplitS,
      `the existing split of ${before} s is below its minimum of ${minimumSplitS} s; ${outcome}`,
    ],
    [
      'new-order',
      phase.position !== phase.positionBefore,
      'the order within the ring changes; enter the new sequence',
    ],
    [
      'short-yellow',
      yellowS < YELLOW_MIN_S && movements.length > 0,
      `the existing yellow of ${yellowS} s is shorter than ${YELLOW_MIN_S} s`,
    ],
    ['no-all-red', allRedS === 0 && movements.length > 0, 'the file has no all-red'],
  ] as const;
  return flags.flatMap(([code, applies, message]) =>
    applies ? { phase: number, code, message } : [],
  );
};

/** The import finds the yellow traps between signal groups. A flag names their movements. */
const listYellowTraps = ({ groups, yellowTraps = [] }: Intersection, { movements }: Controller) =>
  yellowTraps.flatMap((pair) => {
    const [turns = [], others = []] = pair.map((id) =>
      (groups.find((group) => group.id === id)?.movements ?? []).flatMap(
        ({ link }) => movements[link] ?? [],
      ),
    );
    const turn = turns.find(isLeftTurn);
    const oncoming = turn && others.find((other) => isOncoming(turn, other));
    if (!turn || !oncoming) return [];
    return {
      phase: turn.permittedBy[0] ?? turn.protectedBy[0] ?? 0,
      code: 'yellow-trap' as const,
      message: `the permitted green of ${formatMovement(turn)} ends while ${formatMovement(oncoming)} stays green`,
    };
  });
