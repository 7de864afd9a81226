/**
 * Formats signal programs as a SUMO additional file. SUMO runs the program that it loads last for
 * each traffic light, so these programs take effect without changing the network.
 */
import { escapeXml } from '../../../runtime/xml-text.ts';
import { formatLogNumbers } from './log-numbers.ts';
import type { SumoPhase, SumoProgram } from './signal-programs.ts';
import { formatStatedTimes } from './stated-times.ts';

/**
 * Formats the additional file. Phase attributes that are undefined are omitted. `detectors` are the
 * elements to which the programs refer.
 */
export const formatProgramFile = (
  programs: readonly SumoProgram[],
  detectors: readonly string[] = [],
): string =>
  `<additional>\n${detectors.map((one) => `  ${one}\n`).join('')}${programs.map(formatProgram).join('')}</additional>\n`;

const formatProgram = ({
  light,
  id,
  type,
  offsetS,
  params,
  stated,
  numbers,
  phases,
}: SumoProgram): string => {
  const header = formatAttributes({ id: light, programID: id, type, offset: offsetS });
  const settings = [
    ...(params ?? []),
    ...formatStatedTimes(stated),
    ...formatLogNumbers(numbers),
  ].map(([key, value]) => `<param${formatAttributes({ key, value })}/>`);
  const rows = [...settings, ...phases.map(formatPhase)].map((row) => `    ${row}\n`);
  return `  <tlLogic${header}>\n${rows.join('')}  </tlLogic>\n`;
};

const formatPhase = ({
  durationS,
  state,
  minS,
  maxS,
  nema,
  name = nema?.name,
}: SumoPhase): string => {
  const { yellowS, redS, gapS } = nema ?? {};
  const times = { duration: durationS, state, minDur: minS, maxDur: maxS };
  return `<phase${formatAttributes({ ...times, vehext: gapS, yellow: yellowS, red: redS, name })}/>`;
};

const formatAttributes = (values: Readonly<Record<string, string | number | undefined>>): string =>
  Object.entries(values)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => ` ${name}="${escapeXml(`${value}`)}"`)
    .join('');
