/**
 * Submits a log command with a person's key, without the check of its permissions that our clients
 * make first. Arguments: the interface, the key file, and the command as JSON.
 */
import { readDistrictFile } from '../../../../runtime/district/files/district-file.ts';
import { withObserver } from '../../../../runtime/district/operator/observer.ts';

const [address = '', keyFile = '', command = ''] = process.argv.slice(2);
const { district } = readDistrictFile('town.json');
await withObserver(district, { interface: address, keyFile }, async ({ node }) => {
  console.log(JSON.stringify(await new Promise((done) => node.submit(JSON.parse(command), done))));
});
process.exit();
