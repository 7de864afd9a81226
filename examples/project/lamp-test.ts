/** The lamp test. It lights every bulb in turn, so close the road and stop the lamp driver first. */
import { checkHardware, readDistrict } from 'greenwave';
import { openBoard } from './board.js';
import { relays } from './relays.js';

const [file = 'district.json'] = process.argv.slice(2);

for (const intersection of readDistrict(file).intersections) {
  const faults = await checkHardware(intersection, relays(intersection, openBoard()));
  const result = faults.length === 0 ? 'all bulbs match their commanded state' : faults.join(', ');
  console.log(`${intersection.id}: ${result}`);
  if (faults.length > 0) process.exitCode = 1;
}
