/**
 * Names the settings of a controller that have no effect while it is steered.
 * docs/connect/ntcip.md lists what happens to every other column of the MIB's phase and detector
 * tables.
 */
import type { Phase } from '../controller/configuration.ts';
import type { PhaseOption } from '../controller/objects.ts';
import type { PhaseMap } from '../controller/phase-map.ts';
import { callsAtOnce } from './detector-filter.ts';
import type { Loop } from './sensor-frames.ts';

/** The value of `vehicleDetectorFailTime` for a constant call, which is what steering assumes. */
const CONSTANT_CALL = 255;

const hasOption =
  (...names: PhaseOption[]) =>
  ({ options }: Phase) =>
    names.some((name) => options.includes(name));

const PHASE_SETTINGS: Readonly<Record<string, (phase: Phase) => boolean>> = {
  'passage time': ({ recall }) => recall !== 'maximum',
  'gap reduction': ({ hasGapReduction }) => hasGapReduction,
  'dynamic maximum': ({ hasDynamicMaximum }) => hasDynamicMaximum,
  'non-actuated operation': hasOption('nonActuated1', 'nonActuated2'),
  'soft recall': hasOption('softRecall'),
  'single entry (dual entry off)': ({ options, concurrent, recall }) =>
    !options.includes('dualEntry') && concurrent.length > 0 && !recall,
  'simultaneous gap disable': hasOption('simultaneousGapDisable'),
  'guaranteed passage': hasOption('guaranteedPassage'),
  'conditional service': hasOption('conditionalService'),
};

const describe = (setting: string, noun: string, owners: readonly { number: number }[]) => {
  const numbers = owners.map(({ number }) => number).join(', ');
  return numbers === ''
    ? []
    : [
        `steering does not respect the ${setting} of ${noun}${owners.length > 1 ? 's' : ''} ${numbers}`,
      ];
};

export const listOverriddenSettings = (
  { phases, detectors }: PhaseMap,
  loops: readonly Loop[],
): string[] => {
  const unfiltered = loops.filter(({ detector, place }) => {
    const assigned = detectors.find(({ number }) => number === detector);
    return !assigned || (place === 'advance' && (!callsAtOnce(assigned) || assigned.extendS > 0));
  });
  const detectorSettings = {
    'switch phase': detectors.filter(({ switchPhase }) => switchPhase > 0),
    'fail time': detectors.filter(({ failTimeS = CONSTANT_CALL }) => failTimeS !== CONSTANT_CALL),
    'call, delay and extend settings': unfiltered.map(({ detector }) => ({ number: detector })),
  };
  return [
    ...Object.entries(PHASE_SETTINGS).flatMap(([name, isSet]) =>
      describe(name, 'phase', phases.filter(isSet)),
    ),
    ...Object.entries(detectorSettings).flatMap(([name, owners]) =>
      describe(name, 'detector', owners),
    ),
  ];
};
