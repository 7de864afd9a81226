/**
 * The options that select the district of `drive` and `bench-traffic`: edited, partial or
 * unchanged.
 */
import { type Command, Option } from 'commander';
import type { SumoScenario } from '../../formats/sumo/scenario.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import type { DriveOptions } from '../../studies/drive/drive-options.ts';
import { selectOwnDistrict } from '../../studies/drive/scenario-defaults.ts';
import { commaSeparatedList } from './list-option.ts';

interface DistrictArguments {
  readonly district?: string;
  readonly lights?: readonly string[];
  readonly fromNetwork?: true;
  readonly asFiled?: boolean;
  readonly newPhasing?: true;
  readonly trustGeometry?: true;
}

type DistrictOptions = Pick<
  DriveOptions,
  | 'districtFile'
  | 'fromNetwork'
  | 'lights'
  | 'control'
  | 'redClearanceS'
  | 'minGreenS'
  | 'keepClearanceTimes'
  | 'allowNewPhasing'
  | 'trustGeometry'
>;

export const districtOption = (): Option =>
  new Option(
    '--district <file>',
    'district file from the network or its Synchro file, with its own signal times, plans and control modes; traffic lights ' +
      'that it omits keep SUMO’s program (default: the district that greenwave scenario wrote, or else an import of the network)',
  );

export const fromNetworkOption = (): Option =>
  new Option(
    '--from-network',
    'import the network even if the scenario has its own district, as the options that change signal times or phasing do',
  );

export const lightsOption = (): Option =>
  new Option(
    '--lights <a,b…>',
    'control only these traffic lights, as in a pilot; the others keep SUMO’s program; "all" includes those that keep it by default',
  ).argParser(commaSeparatedList());

export const asFiledOptions = (): Option[] => [
  new Option(
    '--as-filed',
    'give the nodes the existing program’s pedestrian clearances and minimum reds, which is the default',
  ),
  new Option('--no-as-filed', 'lengthen those that are too short, but only for the nodes'),
];

export const mainStreetPriorityOption = (): Option =>
  new Option(
    '--main-street-priority',
    'let adaptive control favour the plan’s coordinated signal groups, at a cost to side streets',
  );

export const newPhasingOption = (): Option =>
  new Option(
    '--new-phasing',
    'let adaptive control protect movements that the network’s programs only permit, as if the ' +
      'street had arrows for them',
  );

export const trustGeometryOption = (): Option =>
  new Option(
    '--trust-geometry',
    'let the geometry replace the conflicts and intergreens that the import only assumes between ' +
      'the junctions of one traffic light; lists each change',
  );

const isGiven = (command: Command, name: string): boolean =>
  ![undefined, 'default'].includes(command.getOptionValueSource(name));

/** Returns the library's options. With a district file, the command's defaults do not apply. */
export const toDistrictOptions = (command: Command): DistrictOptions => {
  const { district, fromNetwork, lights, asFiled, newPhasing, trustGeometry } =
    command.opts<DistrictArguments>();
  const common = {
    fromNetwork,
    lights,
    keepClearanceTimes: asFiled,
    allowNewPhasing: newPhasing,
    trustGeometry,
  };
  if (district === undefined) return common;
  const given = (name: string) =>
    isGiven(command, name) ? command.getOptionValue(name) : undefined;
  return {
    districtFile: district,
    ...common,
    control: given('control'),
    redClearanceS: given('redClearance'),
    minGreenS: given('minGreen'),
  };
};

const DISTRICT_TIMES = { amberS: 'district', redClearanceS: 'district', minGreenS: 'district' };

/** Returns the settings to print with the results of runs of these scenarios under these options. */
export const summariseDistrictOptions = (
  command: Command,
  runs: readonly {
    readonly scenario: SumoScenario;
    readonly options: Omit<DriveOptions, 'control'>;
  }[],
) => {
  const { district, lights, asFiled, newPhasing, trustGeometry } =
    command.opts<DistrictArguments>();
  const hasOwnControl = command.getOptionValueSource('control') === 'default';
  const runsOwnDistricts = runs.every(({ scenario, options }) =>
    selectOwnDistrict(scenario, options),
  );
  return {
    ...(district !== undefined && { district, ...(hasOwnControl && { control: 'district' }) }),
    ...((district !== undefined || runsOwnDistricts) && DISTRICT_TIMES),
    ...(lights && { lights }),
    ...(asFiled !== undefined && { asFiled }),
    ...(newPhasing && { newPhasing }),
    ...(trustGeometry && { trustGeometry }),
  };
};

/**
 * Throws `OperatorError` unless a benchmark with these options compares like with like. The
 * baselines apply signal times to every light, and a pilot would apply them only to its own.
 */
export const assertComparable = (command: Command, scenarioCount: number): void => {
  const { district, lights } = command.opts<DistrictArguments>();
  if (district === undefined && !lights) return;
  const flag = district === undefined ? '--lights' : '--district';
  if (scenarioCount > 1) {
    throw new OperatorError(
      `${flag} applies to one network, but there are ${scenarioCount} scenarios; name the directory of one`,
    );
  }
  const times = ['amber', 'redClearance', ...(flag === '--district' ? ['minGreen'] : [])];
  const given = command.options.find(
    (option) => times.includes(option.attributeName()) && isGiven(command, option.attributeName()),
  );
  if (given) {
    throw new OperatorError(
      `${given.long} cannot be used with ${flag}, because it would not apply equally to both sides of the comparison; change the programs in the scenario instead`,
    );
  }
};
