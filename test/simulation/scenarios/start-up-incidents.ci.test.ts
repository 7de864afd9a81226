/** Violates the invariants of start-up, retirement and revocation on purpose, with real nodes. */
import { expect, test } from 'vitest';
import { operatorTools } from '../../../cli/options/simulated-operator-tools.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { Field, ViolationError } from '../../../simulation/scenarios/incident-field.ts';
import { foundDistrict } from '../../../simulation/scenarios/incident-founding.ts';
import { expectRefusal, withOperator } from '../../../simulation/scenarios/incident-operator.ts';
import { incidents } from '../../../simulation/scenarios/incidents.ts';
import { expectStart } from '../../../simulation/scenarios/start-up-incidents.ts';

const found = async (tools = operatorTools, journal?: (line: JournalLine) => void) => {
  const options = { seed: 1, district: createDistrict(3), keys: 'holders', tools } as const;
  const field = new Field({ ...options, ...(journal && { journal }) });
  await foundDistrict(field, 'together', field.simulation.random('founding'));
  return { field, rng: field.simulation.random('incident'), focus: 'n2' };
};

const findViolation = async (field: Field, script: Promise<unknown>) => {
  await expect(script).rejects.toThrow(ViolationError);
  return field.simulation.violations[0]?.invariant;
};

test('a host that does not record the loss of its store violates "lost orders hold"', async () => {
  const scene = await found();
  const { field } = scene;
  const install = field.install.bind(field);
  field.install = (node, { loss: _, ...board }) => install(node, board);
  expect(await findViolation(field, incidents.damageStores(scene))).toBe('lost orders hold');
});

test('an intact board that starts two seconds late violates "intact cabinets start"', async () => {
  const { field } = await found();
  const { simulation } = field;
  field.disconnect(['n2']);
  await expectStart(field, ['n2']);
  field.switchOn = () => simulation.at(simulation.now() + 2_000, () => simulation.restart('n2'));
  expect(await findViolation(field, expectStart(field, ['n2']))).toBe('intact cabinets start');
});

test('a node that follows the order violates "ended orders are skipped"', async () => {
  const scene = await found();
  const { field } = scene;
  field.disconnect = field.switchOff = () => {};
  expect(await findViolation(field, incidents.missOrder(scene))).toBe('ended orders are skipped');
});

test('a cabinet that never learns of its retirement violates "retired nodes show no green"', async () => {
  const scene = await found();
  const { field } = scene;
  field.reconnect = () => {};
  const violated = await findViolation(field, incidents.retireCutOff(scene));
  expect(violated).toBe('retired nodes show no green');
});

test('a leader that commits the order violates "retired nodes accept no commands"', async () => {
  const { field } = await found();
  const invariant = 'retired nodes accept no commands';
  const attempt = expectRefusal(field, invariant, { beside: 'n2', seal: field.keys?.operator });
  expect(await findViolation(field, attempt)).toBe(invariant);
});

test('a revocation that is never signed violates "revoked keys are refused"', async () => {
  const scene = await found({
    ...operatorTools,
    createKeyAuthority: (name) => ({ ...operatorTools.createKeyAuthority(name), revoke: () => {} }),
  });
  const violated = await findViolation(scene.field, incidents.revokeOperator(scene));
  expect(violated).toBe('revoked keys are refused');
});

test('a node that misses a revocation violates "revocations spread"', async () => {
  const { field } = await found();
  const revocation = withOperator(
    field,
    field.nodes,
    (admin) => {
      field.disconnect(['n3']);
      return admin.revokeOperator({ voidsAll: false });
    },
    'administrator',
  );
  expect(await findViolation(field, revocation)).toBe('revocations spread');
});

test('a run with grants and revocations is the same every time', async () => {
  const record = async () => {
    const lines: string[] = [];
    const scene = await found(operatorTools, (line) => lines.push(JSON.stringify(line)));
    await incidents.revokeOperator(scene);
    return lines.join('\n');
  };
  const journal = await record();
  expect(journal).toContain('wire.revokedKeyUsed');
  expect((await record()) === journal).toBe(true);
});
