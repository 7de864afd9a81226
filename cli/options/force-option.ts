/** The option of the commands that write files which people edit. See `protected-files.ts`. */
import { Option } from 'commander';

/** `files` names what the command protects, such as "a district file". */
export const forceOption = (files: string): Option =>
  new Option('--force', `replace ${files} that has other content`);
