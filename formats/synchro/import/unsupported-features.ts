/** Finds the controller features that a UTDF file uses and Greenwave lacks, for one warning. */
import { formatList } from '../../../protocol/list-text.ts';
import type { Warning } from '../../import/imported-district.ts';
import { hasGapReduction } from '../utdf/actuation.ts';
import { isActuated } from '../utdf/controller.ts';
import { MOVEMENT_COLUMN } from '../utdf/movements.ts';
import type { Phase } from '../utdf/phases.ts';
import { type ControllerVersion, coordinates } from './shared-settings.ts';

/** One signal, as each timing plan in which it is actuated describes it. */
type Versions = readonly ControllerVersion[];

const SIGNALS_LISTED_MAX = 5;

/** Tests for a value above 0 in the matching records of [Lanes]. No cell is validated. */
const usesLaneRecord =
  (pattern: RegExp) =>
  (versions: Versions): boolean =>
    versions.some(({ tables, controller }) =>
      controller.nodes
        .flatMap((node) => [...(tables.lanes.get(node) ?? [])])
        .flatMap(([record, row]) => (pattern.test(record) ? [...row] : []))
        .some(([key, cell]) => MOVEMENT_COLUMN.test(key) && (tables.number(cell) ?? 0) > 0),
    );

/** True if the plans disagree on a setting of a phase. Undefined values are not compared. */
const differs = (
  versions: Versions,
  read: (phase: Phase, isCoordinated: boolean) => number | undefined,
): boolean => {
  const values = versions.flatMap(({ controller }) =>
    controller.phases.flatMap((phase) => {
      const { number } = phase;
      const value = read(phase, coordinates(controller, number));
      return value === undefined ? [] : { number, value };
    }),
  );
  return values.some((a) => values.some((b) => a.number === b.number && a.value !== b.value));
};

const FEATURES: Readonly<Record<string, (versions: Versions) => boolean>> = {
  'gap reduction': (versions) =>
    versions.some(({ tables, controller: { id, phases } }) =>
      phases.some((phase) => hasGapReduction(tables, id, phase)),
    ),
  'detector delay': usesLaneRecord(/^detectdelay\d*$/),
  'detector extension': usesLaneRecord(/^detectextend\d*$/),
  'queue detectors': usesLaneRecord(/^detectqueue\d*$/),
  'detector switching': usesLaneRecord(/^switchphase$/),
  // Coordination serves a coordinated phase whatever its recall is.
  'passage times or recalls that change by time of day': (versions) =>
    differs(versions, ({ gapS }) => gapS) ||
    differs(versions, ({ recall }, isCoordinated) => (isCoordinated ? undefined : recall)),
};

/** `signals` has the versions of each imported controller. Returns at most one warning. */
export const findUnsupportedFeatures = (signals: readonly Versions[]): Warning[] => {
  const actuated = signals.map((versions) => versions.filter((one) => isActuated(one.controller)));
  const uses = Object.entries(FEATURES).flatMap(([feature, isUsed]) => {
    const ids = actuated.filter(isUsed).flatMap(([first]) => first?.controller.id ?? []);
    const count = `${ids.length} ${ids.length === 1 ? 'signal' : 'signals'}`;
    return ids.length > 0 ? `${feature} at ${count} (${formatList(ids, SIGNALS_LISTED_MAX)})` : [];
  });
  if (uses.length === 0) return [];
  const message = `Greenwave does not have ${uses.join('; ')}. These signals can end or skip greens differently from their controllers`;
  return [{ place: 'unsupported features', code: 'unsupported-features', message }];
};
