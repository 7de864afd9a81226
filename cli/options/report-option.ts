/** The `--report` option of the commands that run a study. */
import { Option } from 'commander';

export const reportOption = (): Option =>
  new Option('--report <file>', 'write a printable before-and-after report as one HTML file');
