/** `greenwave definition`: prints a machine in the form that Stately's editor imports. */

import { OperatorError } from '../../runtime/files/operator-error.ts';
import { createPrinter } from '../../runtime/io/process-io.ts';
import { machinesByName } from '../../visualizer/inspector/machines.ts';
import {
  formatDefinition,
  toDefinition,
} from '../../visualizer/views/statecharts/machine-definition.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { printResult } from '../output/result.ts';

const names = [...machinesByName.keys()].sort();

export const definitionCommand: DocumentedCommand = new DocumentedCommand('definition')
  .argument('[machine]', 'name of the machine (default: list the names)')
  .option('--json', 'print JSON instead of JavaScript')
  .document({
    notes: [
      "In Stately's editor, choose Import in the Code panel and paste the output. Guards, actions " +
        'and delays appear by name, without their implementations.',
    ],
    examples: [
      { does: 'List the machines', run: 'greenwave definition' },
      { does: 'Print the election machine', run: 'greenwave definition election' },
    ],
    exits: { 0: 'the definition or the list was printed' },
  })
  .action((name: string | undefined, options: { readonly json?: true }) => {
    if (name === undefined)
      return printResult({ machines: names }, options, () => names.join('\n'));
    const machine = machinesByName.get(name);
    if (!machine)
      throw new OperatorError(`unknown machine "${name}"; choose one of ${names.join(', ')}`);
    const definition = toDefinition(machine);
    const print = createPrinter({ isVerbatim: true });
    print(options.json ? JSON.stringify(definition) : formatDefinition(definition));
  });
