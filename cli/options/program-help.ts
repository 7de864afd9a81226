/** The text before and after the list of commands in `greenwave --help`. */
import { resolvePackagePath } from '../../runtime/files/installation.ts';
import { layOutText } from '../../runtime/io/text-layout.ts';
import { EXIT_CODE_DESCRIPTIONS, type Example, formatExamples } from './documented-command.ts';

const PROGRAM_EXAMPLES: readonly Example[] = [
  {
    does: 'Run six intersections with simulated traffic, live in your terminal',
    run: 'greenwave up',
    isEndless: true,
  },
  { does: 'Test a cluster with random faults, in virtual time', run: 'greenwave simulate' },
  {
    does: 'Find better signal timing for a Synchro file',
    run: 'greenwave retime examples/corridor/UTDF.csv',
  },
  {
    does: 'Simulate the traffic of your own scenario, and measure delay',
    run: 'greenwave drive town.sumocfg',
    needs: 'SUMO',
  },
  { does: 'Show the options and examples of one command', run: 'greenwave preempt --help' },
];

const MANUAL_POINTER = `Index of the manual: ${resolvePackagePath('docs/README.md')}`;

/** Ends the message about an unknown command. */
export const HELP_POINTER = `To list all commands, run \`greenwave --help\`.\n${MANUAL_POINTER}`;

export const formatHelpStart = (): string => `${formatExamples(PROGRAM_EXAMPLES)}\n`;

export const formatHelpEnd = (): string =>
  layOutText(
    [
      '\nExit codes:',
      ...Object.entries(EXIT_CODE_DESCRIPTIONS).map(([code, meaning]) => `  ${code}  ${meaning}`),
      `\n${MANUAL_POINTER}`,
    ].join('\n'),
  );
