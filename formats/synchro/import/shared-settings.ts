/**
 * Decides the settings that all plans of a district share, although each Synchro plan has its own:
 * the control mode, recalls, passage times and streets. Says what runs wherever a plan loses its own.
 */

import { selectPhases } from '../../../machines/signals/timing-search/model/phases.ts';
import { roundToMs } from '../../../protocol/arithmetic.ts';
import type { Control, Group } from '../../../protocol/district/district.ts';
import { formatList } from '../../../protocol/list-text.ts';
import { normaliseName } from '../../csv/column-names.ts';
import { type Controller, isActuated } from '../utdf/controller.ts';
import { type Phase, RECALL } from '../utdf/phases.ts';
import { LENGTHS } from '../utdf/streets.ts';
import type { Tables } from '../utdf/tables.ts';
import {
  buildSignalGroups,
  limitsGreen,
  type PhasedGroup,
  timingPhasesOf,
} from './signal-groups.ts';

/** A controller as one timing plan describes it. */
export interface ControllerVersion {
  readonly plan: string;
  readonly tables: Tables;
  readonly controller: Controller;
}

type Versions = readonly [ControllerVersion, ...ControllerVersion[]];

/**
 * Returns the mode of a signal that changes plans. Only `coordinated` follows a plan, whose entry
 * then makes the signal pretimed, actuated-coordinated or free.
 */
export const choosePlannedControl = (versions: Versions): Control | undefined =>
  versions.some(({ controller }) => controller.control) ? 'coordinated' : undefined;

/** Returns `base` with the control type, recalls and passage times of `source`. */
const withActuationOf = (base: Controller, source: Controller): Controller => ({
  ...base,
  control: source.control,
  phases: base.phases.map((phase) => {
    const { recall, gapS, hasPushButton } =
      source.phases.find(({ number }) => number === phase.number) ?? phase;
    return { ...phase, recall, gapS, hasPushButton };
  }),
});

export const coordinates = ({ control, referencePhases }: Controller, phase: number): boolean =>
  control === 'coordinated' && referencePhases.includes(phase);

/**
 * Returns a phase as the actuated plans that do not coordinate it have it. A plan serves its
 * coordinated phases in every cycle and holds them until their yield point, whatever their recall.
 */
const listUncoordinated = (versions: Versions, number: number): Phase[] =>
  versions.flatMap(({ controller }) =>
    isActuated(controller) && !coordinates(controller, number)
      ? controller.phases.filter((phase) => phase.number === number)
      : [],
  );

/** Gives each coordinated phase the recall of the first plan in which its recall has an effect. */
const withEffectiveRecalls = (controller: Controller, versions: Versions): Controller => ({
  ...controller,
  phases: controller.phases.map((phase) => {
    if (!coordinates(controller, phase.number)) return phase;
    const [{ recall } = phase] = listUncoordinated(versions, phase.number);
    return { ...phase, recall };
  }),
});

/** True if some plan runs a phase only on call, and no plan recalls it. */
const awaitsCall = (versions: Versions, number: number): boolean => {
  const phases = listUncoordinated(versions, number);
  return phases.length > 0 && phases.every(({ recall }) => recall === RECALL.none);
};

/** Builds the groups of one plan. A crossing keeps the file's recall, because it may lack a button. */
const buildPlanGroups = (controller: Controller, versions: Versions): readonly PhasedGroup[] => {
  if (versions.length === 1) return buildSignalGroups(controller);
  const build = (source: Controller) =>
    buildSignalGroups(withActuationOf(versions[0].controller, source));
  const original = build(controller);
  const effective = build(withEffectiveRecalls(controller, versions));
  return original.map((phased, k) => (phased.movements.length > 0 && effective[k]) || phased);
};

const withSkipping = (phased: PhasedGroup, versions: Versions): PhasedGroup =>
  phased.movements.length > 0 && timingPhasesOf(phased).every((one) => awaitsCall(versions, one))
    ? { ...phased, group: { ...phased.group, skipWithoutCall: true } }
    : phased;

/** Under coordination, the limit of a phase is its longest split, unless a later plan has no limit. */
const withSharedMaximum = (phased: PhasedGroup, [first, ...later]: Versions): PhasedGroup => {
  const { group, movements } = phased;
  const [own] = selectPhases(first.controller.phases, timingPhasesOf(phased));
  const isLimited = movements.length > 0 && group.assumedMaxGreenS === undefined;
  if (!own || !isLimited || first.controller.control !== 'coordinated') return phased;
  const others = later.flatMap(({ controller }) =>
    selectPhases(controller.phases, [own.number]).map((phase) => ({ controller, phase })),
  );
  const longerS = Math.max(0, ...others.map(({ phase }) => phase.splitS - own.splitS));
  const maximum = others.every(({ controller, phase }) => limitsGreen(controller, phase))
    ? { maxGreenS: roundToMs(group.maxGreenS + longerS) }
    : { assumedMaxGreenS: group.maxGreenS };
  return { ...phased, group: { ...group, ...maximum } };
};

const describeService = ({ kind, recall, onCall, restInWalk }: Group): string => {
  if (kind !== 'pedestrian') return `${recall ?? 'no'} recall`;
  if (onCall) return 'walk on call';
  return restInWalk ? 'rest in walk' : 'pedestrian recall';
};

const describePassage = ({ passageS }: Group): string =>
  passageS === undefined ? 'the default passage time' : `a passage time of ${passageS} s`;

/** Serves a crossing as often as any plan does, so that no plan loses a walk that its file states. */
const withFullestService = (crossing: Group, versions: readonly Group[]): Group => {
  if (versions.every(({ onCall }) => onCall)) return crossing;
  const { onCall: _, ...rest } = crossing;
  const restsInWalk = versions.some(({ restInWalk }) => restInWalk);
  return { ...rest, recall: 'minimum', ...(restsInWalk && { restInWalk: true }) };
};

/**
 * Builds the signal groups of all plans. A pretimed plan uses no recall or passage time of a vehicle
 * movement, so these come from the first actuated plan. A crossing is on recall if any plan recalls
 * it. All else comes from the first plan. A movement whose phases no plan recalls is skipped without
 * a call.
 */
export const buildSharedGroups = (
  versions: Versions,
): { readonly groups: PhasedGroup[]; readonly remarks: string[] } => {
  const built = versions.map(({ plan, controller }) => ({
    plan,
    isActuated: isActuated(controller),
    groups: buildPlanGroups(controller, versions),
  }));
  const actuated = built.find((one) => one.isActuated);
  const groups = (built[0]?.groups ?? []).map((phased, k): PhasedGroup => {
    if (phased.group.kind === 'pedestrian') {
      const crossings = built.flatMap((version) => version.groups[k]?.group ?? []);
      return { ...phased, group: withFullestService(phased.group, crossings) };
    }
    const source = actuated?.groups[k]?.group;
    if (!source || source === phased.group || phased.movements.length === 0) return phased;
    const { recall: _recall, passageS: _passageS, ...rest } = phased.group;
    const { recall, passageS } = source;
    const group = {
      ...rest,
      ...(passageS !== undefined && { passageS }),
      ...(recall && { recall }),
    };
    return { ...phased, group };
  });
  const remarks = built.flatMap((version) => {
    const lost = groups.flatMap(({ group, movements }, k) => {
      const original = version.groups[k]?.group ?? group;
      const pretimed = movements.length === 0 ? [describeService] : [];
      const name = group.number ? `${group.id} (phase ${group.number})` : group.id;
      return (version.isActuated ? [describeService, describePassage] : pretimed)
        .filter((describe) => describe(group) !== describe(original))
        .map((describe) => `${name} runs with ${describe(group)} instead of ${describe(original)}`);
    });
    return lost.length === 0
      ? []
      : `plan ${version.plan} cannot have its own recalls or passage times: ${lost.join('; ')}`;
  });
  const shared = groups.map((one) => withSharedMaximum(withSkipping(one, versions), versions));
  return { groups: shared, remarks };
};

/** The records that the import reads of a node's streets. */
const STREET_RECORDS = [
  ['lanes', 'Lanes'],
  ['lanes', 'Shared'],
  ['links', 'Speed'],
  ['links', 'Distance'],
] as const;

/** Describes the movements, lanes and links that differ from those of the first plan. */
export const findStreetDifferences = ([first, ...later]: Versions): string[] =>
  later.flatMap((other) => {
    const records = STREET_RECORDS.filter(([table, record]) =>
      first.controller.nodes.some((node) => {
        const [ours, theirs] = [first, other].map(({ tables }) =>
          [...(tables[table].get(node)?.get(normaliseName(record)) ?? [])]
            .flatMap(([key, cell]) => {
              const value = tables.number(cell, record === 'Distance' ? LENGTHS : undefined);
              return value ? `${key} ${value}` : [];
            })
            .sort(),
        );
        return `${ours}` !== `${theirs}`;
      }),
    ).map(([, record]) => record);
    const [added, dropped] = [listOnlyIn(other, first), listOnlyIn(first, other)];
    return [
      records.length > 0 &&
        `plan ${other.plan} differs in ${records.join(', ')}; it runs with the streets of ${first.plan}`,
      added && `${added} of plan ${other.plan} gets no signal, because ${first.plan} lacks it`,
      dropped && `plan ${other.plan} lacks ${dropped}, which still gets green as in ${first.plan}`,
    ].flatMap((remark) => remark || []);
  });

const listOnlyIn = (one: ControllerVersion, other: ControllerVersion): string => {
  const [ours = [], theirs = []] = [one, other].map(({ controller: { id, movements } }) =>
    movements.map(
      ({ node, column }) => `${column.toUpperCase()}${node === id ? '' : ` at ${node}`}`,
    ),
  );
  return formatList(ours.filter((name) => !theirs.includes(name)));
};
