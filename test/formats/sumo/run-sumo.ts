/** Starts SUMO and prints its process id. A test kills this script to check that SUMO exits too. */
import { startSumo } from '../../../formats/sumo/sumo.ts';

const sumo = await startSumo({ args: process.argv.slice(2), environment: process.env });
process.stdout.write(`${sumo.pid}\n`);
setInterval(() => void sumo.client.step(), 100);
