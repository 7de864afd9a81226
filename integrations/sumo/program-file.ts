/**
 * Formats signal programs as a SUMO additional file. SUMO runs the program that it loads last for
 * each traffic light, so these programs take effect without changing the network.
 */
import type { SumoPhase, SumoProgram } from './signal-programs.ts';

/** Formats the additional file. Phase attributes that are undefined are omitted. */
export const programFile = (programs: readonly SumoProgram[]): string =>
  `<additional>\n${programs.map(programText).join('')}</additional>\n`;

const programText = ({ light, id, type, offsetS, params, phases }: SumoProgram): string => {
  const about = attributes({ id: light, programID: id, type, offset: offsetS });
  const settings = [...(params ?? [])].map(
    ([key, value]) => `<param${attributes({ key, value })}/>`,
  );
  const rows = [...settings, ...phases.map(phaseText)].map((row) => `    ${row}\n`);
  return `  <tlLogic${about}>\n${rows.join('')}  </tlLogic>\n`;
};

const phaseText = ({ durationS, state, minS, maxS, nema }: SumoPhase): string => {
  const { name, yellowS, redS, gapS } = nema ?? {};
  const times = { duration: durationS, state, minDur: minS, maxDur: maxS };
  return `<phase${attributes({ ...times, vehext: gapS, yellow: yellowS, red: redS, name })}/>`;
};

const attributes = (values: Readonly<Record<string, string | number | undefined>>): string =>
  Object.entries(values)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => ` ${name}="${escaped(`${value}`)}"`)
    .join('');

const escaped = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('"', '&quot;');
