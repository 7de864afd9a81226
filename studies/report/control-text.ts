/** Describes the configuration of a study in the words of a report. */
import { basename } from 'node:path';
import type { KeptProgram } from '../../formats/sumo/import/kept-programs.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { isUnreviewed } from '../../protocol/district/review-mark.ts';
import { formatList } from '../../protocol/list-text.ts';
import type { ConfigurationName } from '../comparison/means.ts';
import type { StudyOptions } from '../comparison/study-run.ts';
import { DRIVE_DEFAULTS } from '../drive/drive-options.ts';
import type { Condition } from './study.ts';

const REASONS_SHOWN_MAX = 10;

const CONTROL_NAMES: Readonly<Record<string, string>> = {
  filed: 'Existing program',
  'sumo-fixed': 'Existing program with fixed times',
  'sumo-actuated': 'SUMO’s actuated control',
  fixed: 'Fixed-time control',
  controller: 'External controller',
  district: 'Control as in the district file',
};

const DETECTION_NAMES: Readonly<Record<string, string>> = {
  vehicles: 'Individual vehicles, with position and speed',
  lanes: 'One camera per lane',
  loops: 'Induction loops',
  existing: 'The detectors of the Synchro file',
  'existing+advance': 'The detectors of the Synchro file, and added advance loops',
};

export const describeDetection = (sense: string): string => {
  const [level = '', ...modifiers] = sense.split(',');
  return `${DETECTION_NAMES[level] ?? level}; ${modifiers.join(', ') || 'no detection errors'}`;
};

export const nameConfiguration = ({ control, sense }: ConfigurationName): string => {
  const name = CONTROL_NAMES[control] ?? `${control.replace(/^./, (c) => c.toUpperCase())} control`;
  const detection = sense?.replace(/^existing/, 'existing detectors').replaceAll(',', ', ');
  return detection === undefined ? name : `${name} (${detection})`;
};

/** Returns the name of a setting if all intersections have it, and with their ids if some do. */
const nameSetting = (
  name: string,
  { intersections }: District,
  hasSetting: (intersection: Intersection) => boolean | undefined,
): string | undefined => {
  const ids = intersections.filter(hasSetting).map(({ id }) => id);
  if (ids.length === 0) return undefined;
  return ids.length === intersections.length ? name : `${name} at ${ids.join(', ')}`;
};

/**
 * Lists the settings of the controlled side. A baseline has only the signal times. What an import or
 * a file can set is read from the district that ran, not from the options.
 */
export const describeControl = (
  { control, sense }: ConfigurationName,
  options: StudyOptions,
  { district, isOwnDistrict }: { readonly district: District; readonly isOwnDistrict: boolean },
): Condition[] => {
  const { amberS, redClearanceS, districtFile, killNodes = [], cutLinks = [] } = options;
  const times = [
    amberS === undefined ? 'Amber as in the network' : `Amber ${amberS} s`,
    typeof redClearanceS === 'number'
      ? `red clearance ${redClearanceS} s`
      : 'red clearance as in the network',
  ];
  const ownTimes = isOwnDistrict ? 'As in the Synchro file' : undefined;
  if (sense === undefined) return [['Signal times', ownTimes ?? times.join(', ')]];
  const minGreen = `minimum green ${options.minGreenS ?? DRIVE_DEFAULTS.minGreenS} s`;
  const conditions: Record<string, string | false | undefined> = {
    'Signal times':
      districtFile === undefined
        ? (ownTimes ?? [...times, minGreen].join(', '))
        : `As in the network before, and as in ${basename(districtFile)} after`,
    'Pedestrian clearance and minimum red':
      districtFile === undefined &&
      !isOwnDistrict &&
      (options.keepClearanceTimes !== false || options.control === 'fixed'
        ? 'As in the network'
        : 'Lengthened where too short, but not in the existing program'),
    Phasing: options.allowNewPhasing && 'May protect turns that the existing program only permits',
    'Conflicts between junctions':
      options.trustGeometry && 'From the geometry, where it allows (--trust-geometry)',
    Detection: describeDetection(sense),
    'Controlled lights': options.lights?.join(', '),
    Controller: options.controller !== undefined && 'External program',
    Priority: [
      options.usePriority && 'Buses and trams',
      options.usePreemption && 'Emergency vehicles',
      nameSetting('Pedestrians', district, (one) => one.pedestrianPriority),
      nameSetting(
        'Main street',
        district,
        (one) =>
          one.mainStreetPriority && (control === 'district' ? one.control : control) === 'adaptive',
      ),
    ]
      .filter(Boolean)
      .join('; '),
    'Optimised for': options.weigh === 'people' && 'Delay per person',
    Forecasts: options.useForecasts === false && 'None between intersections',
    'District size': options.maxDistrictSize?.toString(),
    'Killed nodes': killNodes.join(', '),
    'Cut links': cutLinks.join(', '),
  };
  return Object.entries(conditions).flatMap(([name, value]) =>
    value ? [[name, value] as const] : [],
  );
};

/** Says why lights stayed with SUMO, and how to try them. */
export const describeKeptPrograms = (kept: readonly KeptProgram[]): string[] => {
  if (kept.length === 0) return [];
  const others = kept.slice(REASONS_SHOWN_MAX).map(({ light }) => light);
  return [
    ...kept
      .slice(0, REASONS_SHOWN_MAX)
      .map(({ light, reason }) => `${light} keeps its program, because it ${reason}.`),
    ...(others.length > 0 ? [`Other lights that keep their program: ${formatList(others)}.`] : []),
    'To try Greenwave at these lights too, run greenwave drive with --lights all.',
  ];
};

/** Says what `--trust-geometry` has changed at these intersections, or what it would change. */
export const describeAssumptions = (
  ids: readonly string[],
  { control, sense }: ConfigurationName,
  { trustGeometry }: StudyOptions,
): string[] => {
  if (sense === undefined || (!trustGeometry && control !== 'adaptive')) return [];
  if (ids.length === 0) return trustGeometry ? ['--trust-geometry has changed no signal.'] : [];
  return trustGeometry
    ? [
        `With --trust-geometry, these signals have fewer conflicts or shorter intergreens than their existing programs keep: ${formatList(ids)}. Part of any gain is better phasing, from which a fixed plan could gain too. A traffic engineer must review the changes, which greenwave import --trust-geometry lists.`,
      ]
    : [
        `Conflicts or intergreens that are only assumed between two junctions restrict adaptive control at: ${formatList(ids)}. To study these signals without them, add --trust-geometry.`,
      ];
};

/** Warns of settings under which the two sides may have different safety times. */
export const listCaveats = (
  { sense }: ConfigurationName,
  options: StudyOptions,
  district: District,
): string[] => {
  if (sense === undefined) return [];
  if (options.districtFile !== undefined) {
    const ids = district.intersections.flatMap((one) =>
      isUnreviewed(one, district) ? one.id : [],
    );
    return [
      'The district file has its own stages, plans and safety times. If they differ from those of the existing program, that difference is part of the result. If the file was imported, the warnings of that import are not repeated here.',
      ...(ids.length > 0
        ? [
            `The district file marks these signals as unreviewed: ${formatList(ids)}. A traffic engineer has yet to check their conflicts and times. After an import with --trust-geometry, they have fewer conflicts or shorter intergreens than their existing programs keep.`,
          ]
        : []),
    ];
  }
  return typeof options.redClearanceS === 'number'
    ? [
        'Where the existing program has a red clearance, it keeps it. If that differs from the red clearance of this study, the difference is part of the result.',
      ]
    : [];
};
