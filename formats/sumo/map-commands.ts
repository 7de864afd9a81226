/** Names the commands that turn an OpenStreetMap file into a SUMO scenario, ready to be pasted. */
import { suggestCommand } from '../../protocol/suggested-command.ts';
import { TextFileError } from '../../runtime/files/text-file-error.ts';
import { isStreetMap, plainStemOf, quotePath } from '../import/map-format.ts';
import { decideSide } from './driving-side.ts';
import { SumoError } from './io/error.ts';
import { listNetconvertOptions, scanStreetMap } from './street-map-file.ts';

/** Throws a `SumoError` with the commands that make a scenario, if the file is a map. */
export const rejectStreetMap = async (file: string): Promise<void> => {
  const isMap = await isStreetMap(file).catch((error: unknown) => {
    throw error instanceof TextFileError ? new SumoError(error.message) : error;
  });
  if (!isMap) return;
  const { side, doubt } = decideSide(await scanStreetMap(file));
  const isWindows = process.platform === 'win32';
  const stem = plainStemOf(file);
  const [network, trips, routes, scenario] = ['net.xml', 'trips.xml', 'rou.xml', 'sumocfg'].map(
    (extension) => `${stem}.${extension}`,
  );
  // SUMO splits a file name at separators, and expands variables in it.
  const needsCopy = /[,;%~]|\$\{/.test(file);
  const map = needsCopy ? `${stem}-copy.osm` : quotePath(file);
  const randomTrips = isWindows
    ? 'python "%SUMO_HOME%\\tools\\randomTrips.py"'
    : 'python3 "$SUMO_HOME/tools/randomTrips.py"';
  const commands = [
    ...(isWindows || process.env['SUMO_HOME'] ? [] : ['export SUMO_HOME=/usr/share/sumo']),
    ...(needsCopy ? [`${isWindows ? 'copy' : 'cp'} ${quotePath(file)} ${map}`] : []),
    `netconvert --osm-files ${map} -o ${network} --output.street-names ${listNetconvertOptions(side).join(' ')}`,
    `${randomTrips} -n ${network} -o ${trips} -r ${routes} --end 3600 --period 3 --fringe-factor 10`,
    `sumo -n ${network} -r ${routes} --end 3600 --save-configuration ${scenario}`,
  ];
  const change = side === 'left' ? 'right-hand traffic, remove' : 'left-hand traffic, add';
  throw new SumoError(
    [
      'the file is an OpenStreetMap extract, which has no traffic and no signal timing. ' +
        'These SUMO commands make a scenario of it, with random trips and estimated programs:',
      ...commands.map((command) => `  ${command}`),
      doubt
        ? `Note that ${doubt}; for ${change} netconvert’s option --lefthand.`
        : `The map states ${side}-hand traffic.`,
      `Then run ${suggestCommand({ name: 'drive' }, { file: scenario })} or ${suggestCommand({ name: 'retime' }, { file: scenario })}.`,
    ].join('\n'),
  );
};
