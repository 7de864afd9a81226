/** The options with which an inspector opens on Stately's inspector instead of the local view. */
import { Option } from 'commander';
import { parseHttpUrl } from './options.ts';

export interface StatelyOptions {
  readonly stately?: true;
  readonly frame?: URL;
}

/** `prefix` starts each description, and names an option that these require. */
export const statelyOptions = (prefix = ''): Option[] => [
  new Option(
    '--stately',
    `${prefix}open on the inspector of stately.ai, which receives every definition, context and event`,
  ).conflicts('frame'),
  new Option(
    '--frame <url>',
    `${prefix}like --stately, but with the inspector at this URL`,
  ).argParser(parseHttpUrl),
];
