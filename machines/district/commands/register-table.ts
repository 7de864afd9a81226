/**
 * Lists the registers in which one command prevails. Those of nodes, overrides and descriptions
 * combine several values, and `roster.retire` writes them itself, so they are not among them.
 */

import type { RegisterKind } from '../../../protocol/district/log/log-commands.ts';
import type { RegisterDefinition } from '../registers/register-definition.ts';
import { preemptionRegister } from './calls.ts';
import { timingRegister } from './contract.ts';
import { planFileRegister } from './loaded-plans.ts';
import { planSettingRegister } from './plan-set.ts';
import { planRegister } from './plans.ts';
import { timetableRegister } from './timetables.ts';

export const REGISTERS: Record<
  Exclude<RegisterKind, 'node' | 'order' | 'description'>,
  RegisterDefinition
> = {
  plan: planRegister,
  timetable: timetableRegister,
  timing: timingRegister,
  preemption: preemptionRegister,
  planSetting: planSettingRegister,
  planFile: planFileRegister,
};
