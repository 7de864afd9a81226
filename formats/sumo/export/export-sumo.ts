/**
 * Implements `greenwave export --sumo`: exports a district's signal programs for a SUMO network.
 */
import type { District } from '../../../protocol/district/resolved-district.ts';
import { unreadableFileError } from '../../../runtime/files/file-content.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { TextFileError } from '../../../runtime/files/text-file-error.ts';
import { readActuatedControllers } from '../../synchro/utdf/actuation.ts';
import { SynchroError } from '../../synchro/utdf/tables.ts';
import { readUtdfText } from '../../synchro/utdf/utdf-text.ts';
import { checkCoordinateUnits } from '../import/network-in-degrees.ts';
import { SumoError } from '../io/error.ts';
import { streamNetworkText } from '../io/files.ts';
import { NetworkError, readSumoNetwork } from '../network/sumo-network.ts';
import { formatProgramFile } from '../programs/program-file.ts';
import { exportPrograms, withPlanPrograms } from './export-programs.ts';

/** The Synchro UTDF file and the timing plan from which actuated programs are generated. */
export interface ActuatedTiming {
  readonly file: string;
  readonly plan: string | undefined;
}

/**
 * Returns the additional file and warnings. Throws `OperatorError` if a file cannot be read, or if
 * the network has none of the district's traffic lights.
 */
export const exportSumo = async (district: District, file: string, timing?: ActuatedTiming) => {
  const network = await withReadErrors(file, () => readSumoNetwork(streamNetworkText(file)));
  const controllers =
    timing &&
    (await withReadErrors(timing.file, async () =>
      readActuatedControllers(await readUtdfText(timing.file), timing.plan),
    ));
  const { programs, warnings } = exportPrograms(withPlanPrograms(district), network, controllers);
  if (programs.length === 0) {
    const [first] = warnings;
    throw new OperatorError(
      `${file} has no traffic light that matches a program of the district ` +
        `(${first?.place}: ${first?.message}); specify a network of the same streets`,
    );
  }
  return {
    text: formatProgramFile(programs),
    count: programs.length,
    noun: 'program',
    warnings: [...checkCoordinateUnits(network), ...warnings],
  };
};

const withReadErrors = async <T>(file: string, read: () => Promise<T>): Promise<T> => {
  try {
    return await read();
  } catch (error) {
    if (
      [NetworkError, SumoError, SynchroError, TextFileError].some((kind) => error instanceof kind)
    ) {
      throw new OperatorError(`${file}: ${(error as Error).message}; nothing was exported`);
    }
    throw (error as NodeJS.ErrnoException).code === undefined
      ? error
      : unreadableFileError(file, error);
  }
};
