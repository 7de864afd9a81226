/**
 * Event codes from the Indiana Traffic Signal Hi Resolution Data Logger Enumerations (2012), which
 * TPF-5(377) adopted. Codes of 300 and above are specific to MAXTIME.
 */
/**
 * The phase becomes active. It stays active from the start of green to the end of red clearance.
 */
export const PHASE_ON = 0;
export const GREEN = 1;
export const GAP_OUT = 4;
export const MAX_OUT = 5;
export const FORCE_OFF = 6;
export const GREEN_END = 7;
export const YELLOW = 8;
export const YELLOW_END = 9;
/** Start of red clearance. */
export const RED = 10;
export const RED_CLEARANCE_END = 11;
export const PHASE_OFF = 12;
export const WALK = 21;
export const PEDESTRIAN_CLEARANCE = 22;
export const DONT_WALK = 23;
/** A call is registered on the phase. */
export const PHASE_CALL = 43;
export const PHASE_CALL_END = 44;
export const PEDESTRIAN_CALL = 45;
export const OVERLAP_WALK = 67;
export const DETECTOR_OFF = 81;
export const DETECTOR_ON = 82;
export const DETECTOR_RESTORED = 83;
export const DETECTOR_STUCK_OFF = 86;
export const DETECTOR_STUCK_ON = 87;
export const DETECTOR_ERRATIC = 88;
export const PEDESTRIAN_DETECTOR_OFF = 89;
/** A pedestrian push button is pressed. */
export const PEDESTRIAN_DETECTOR_ON = 90;
export const PREEMPT_CALL = 102;
export const PREEMPT_END = 104;
/** The controller starts the transition to serve the preemption call. */
export const PREEMPT_ENTRY = 105;
/** The preemption dwell starts: the called phase is green. */
export const PREEMPT_DWELL = 107;
/** The controller returns from preemption to its normal sequence. */
export const PREEMPT_EXIT = 111;
export const TRANSIT_CALL = 112;
export const TRANSIT_CALL_END = 115;
export const PATTERN_CHANGE = 131;
export const CYCLE_LENGTH_CHANGE = 132;
export const OFFSET_CHANGE = 133;
/**
 * Event code for a change of the split of phase 1. Phases 2 to 16 use the next 15 codes, and the
 * codes for phases 17 to 32 start at 203.
 */
export const SPLIT_CHANGE_FIRST = 134;
export const SPLIT_CHANGE_17 = 203;
/**
 * Event code that reports the remainder of a cycle length longer than 255 s, that is, the cycle
 * length minus 255 s.
 */
export const ADDITIONAL_CYCLE_LENGTH = 156;
/** Flash status change. The parameter is an NTCIP 1202 `unitFlashStatus`. */
export const FLASH_CHANGE = 173;
export const CLOCK_UPDATED = 181;
export const POWER_FAILURE = 182;
export const POWER_RESTORED = 184;
export const ALARM_ON = 200;
export const ALARM_OFF = 201;
/**
 * Event codes above this value are vendor-specific, and are ignored when a log is checked for gaps.
 */
export const STANDARD_CODE_MAX = 218;
export const SPLIT_FIRST = 300;
export const ACTUAL_CYCLE_LENGTH = 316;
export const SPLIT_LAST = 317;
export const ACTUAL_CYCLE_OFFSET = 318;
/** The communication statistics that MAXVIEW, the central system for MAXTIME, adds to a log. */
export const COMMUNICATION_CODES: readonly number[] = [400, 502, 503];
