/**
 * Loads the networks for the SUMO tests: the repository's own fixtures and, if available, the
 * third-party scenarios that are stored outside the repository.
 */

import { existsSync, readFileSync } from 'node:fs';
import type { ImportedDistrict } from '../../../formats/import/imported-district.ts';
import { type ImportOptions, importNetwork } from '../../../formats/sumo/import/import-network.ts';
import { readSumoNetwork } from '../../../formats/sumo/network/sumo-network.ts';
import { externalData } from '../../external-data.ts';

/** The XML of the small hand-written test network. */
export const twoLights = readFileSync(new URL('two-lights.net.xml', import.meta.url), 'utf8');

export const importText = async (
  text: string,
  options: Partial<ImportOptions> = {},
): Promise<ImportedDistrict> =>
  importNetwork(await readSumoNetwork([text]), { name: 'test', ...options });

export const SCENARIOS = [
  'arterial4x4',
  'cologne1',
  'cologne3',
  'cologne8',
  'grid4x4',
  'ingolstadt1',
  'ingolstadt7',
] as const;
export type Scenario = (typeof SCENARIOS)[number];

/**
 * Directory of the third-party SUMO scenarios, whose licences prevent including them in the
 * repository.
 */
const folder = externalData('scenarios/');
export const hasScenarios = existsSync(folder);

export const scenarioFile = (name: Scenario): string =>
  externalData(`scenarios/${name}/${name}.net.xml`);

/** Warns that the given tests are skipped if the third-party SUMO scenarios are not installed. */
export const warnIfScenariosMissing = (description: string): void => {
  if (!hasScenarios) console.warn(`skipped because ${folder} does not exist: ${description}`);
};

/**
 * Imports the test network with two traffic lights, and returns the district, both intersections
 * and the warnings.
 */
export const importTwoLights = async (text = twoLights, options = {}) => {
  const { district, warnings } = await importText(text, options);
  const [west, east] = district.intersections;
  if (!west || !east) throw new Error('expected two traffic lights');
  return { district, west, east, warnings };
};
