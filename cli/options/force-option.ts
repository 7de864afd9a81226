/** The option of every command that writes a protected output. See `runtime/files/output-file.ts`. */
import { Option } from 'commander';

export const forceOption = (): Option =>
  new Option('--force', 'replace an output file that has other content');
