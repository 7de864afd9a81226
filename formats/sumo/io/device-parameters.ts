/**
 * Keeps a scenario's vehicle parameters from excluding vehicles from SUMO's trip and emission
 * outputs. These parameters override SUMO's options, so SUMO gets a copy of the file in which they
 * have another name.
 */
import { createWriteStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { mayContainAny, streamNetworkText } from './files.ts';

const KEYS = ['tripinfo', 'emissions'].flatMap((device) => [
  `has.${device}.device`,
  `device.${device}.probability`,
]);
/** A file that has one of the parameters contains one of these strings. */
export const DEVICE_MARKERS = KEYS;

const KEY_ATTRIBUTE = new RegExp(`(\\bkey\\s*=\\s*["'])(${KEYS.join('|')})`, 'g');
/** Attributes whose paths are relative to the file, and would be wrong in a copy elsewhere. */
const PATH_MARKERS = ['file=', 'File=', 'href=', 'dest=', 'output=', '"file"', "'file'"];

export const isDeviceParameter = (name: string, key = ''): boolean =>
  name === 'param' && KEYS.includes(key);

/** Writes the copy and returns its path, or returns `file` if it references other files. */
export const copyWithoutDeviceParameters = async (file: string, copy: string): Promise<string> => {
  if (await mayContainAny(file, PATH_MARKERS)) return file;
  const rename = (text: string) =>
    text.replace(/^\s*<\?xml [^>]*>/, '').replace(KEY_ATTRIBUTE, '$1ignored.$2');
  await pipeline(async function* () {
    let rest = '';
    for await (const chunk of streamNetworkText(file)) {
      const text = rest + chunk;
      const end = Math.max(0, text.lastIndexOf('<'));
      yield rename(text.slice(0, end));
      rest = text.slice(end);
    }
    yield rename(rest);
  }, createWriteStream(copy));
  return copy;
};
