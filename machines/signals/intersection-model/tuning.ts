/**
 * The tuning parameters of vehicle detection and adaptive signal control: the numbers that were
 * chosen by simulation or judgement, and that trade one delay against another. No safety rule depends
 * on them. Clearance times, waiting limits, alarm thresholds, buffer limits and timer margins stay
 * beside their code.
 *
 * After a change, run `test/studies/random-towns/delay-process.ci.test.ts`.
 */

// Planner

/** A plan ends after this time, which spans a long cycle. Vehicles that remain wait until then. */
export const HORIZON_S = 180;
/** Candidate ends of the current green, in seconds from now. */
export const CANDIDATE_ENDS_S = [0, 1, 2, 3, 4, 6, 8, 10, 12, 14, 16, 18, 20];
/** Number of next stages that are tried for each later end. All are tried for an immediate end. */
export const LATER_CHOICES = 3;
/** Increase in a vehicle's weight for each second that it has waited. */
export const WAIT_WEIGHT_PER_S = 0.05;
/** Cost of stopping a moving vehicle, in seconds of delay. */
export const STOP_COST_S = 12;
/** A vehicle that loses `fromS` only slows down, and one that loses `fullS` comes to a stop. */
export const STOP_DELAY = { fromS: 2, fullS: 6 };
/**
 * Cost of each second that a plan takes, in vehicles: it delays those that are not detected yet.
 * Without it, short runs of SUMO's cologne8 and ingolstadt1 scenarios had 3 to 8 % more delay.
 */
export const BUSY_COST = 1;
/** Time that a plan allows for the change to a signal group whose wait has reached a limit. */
export const FORCED_CHANGE_S = 20;
/** A longer gap between two departures ends a queue. */
export const QUEUE_GAP_S = 3;
/** Time from the start of a green to its first departure. It must not exceed `QUEUE_GAP_S`. */
export const FIRST_DEPARTURE_S = 2;
/** A measured headway starts from this many vehicles at the saturation headway. */
export const HEADWAY_PRIOR_VEHICLES = 10;
/** Weight of a transit vehicle with priority. One that outweighs every queue causes gridlock. */
export const PRIORITY_WEIGHT = 30;
/** Weight of a called crossing at an intersection with `pedestrianPriority`. */
export const PEDESTRIAN_WEIGHT = 3;
/** A transit vehicle that has not checked out is at least this far away from the stop line. */
export const TRANSIT_ETA_S_MIN = 2;
/**
 * A coordinated street with `flowRatio` times the flow of all others waits for later arrivals on
 * those. A change to them is assumed to stop it for `redS`.
 */
export const LATER_ARRIVALS = { flowRatio: 2, redS: 20 };

// Main-street priority

/** Cost of stopping a vehicle of a coordinated signal group, in place of `STOP_COST_S`. */
export const MAIN_STREET_STOP_COST_S = 60;
/** Replaces `PLATOON_LOOKAHEAD_S`, so that a gap for a whole side stage is seen before it begins. */
export const MAIN_STREET_LOOKAHEAD_S = 35;
/** Candidate ends of the current green. The last lets every announced vehicle pass. */
export const MAIN_STREET_ENDS_S = [...CANDIDATE_ENDS_S, 24, 28, 32, 36];

// Dilemma zones that the sensors do not cover

/** Sensors cover a dilemma zone if they reach this share of the distance to its far end. */
export const DILEMMA_REACH_SHARE = 0.9;
/** Time constant of the estimated share of caught drivers. It spans several cycles. */
export const DILEMMA_DECAY_S = 900;
/**
 * A second of fast green is worth the delay of `vehicles` while the share of caught drivers is
 * `atRatio` times that of the plan. The worth grows exponentially with that ratio, up to `vehiclesMax`.
 * On five streets of Tempe, a limit of 150 lost nearly all gain in delay, and spared few further drivers.
 */
export const AMBER_WEIGHT = { vehicles: 10, atRatio: 0.7, steepness: 8, vehiclesMax: 25 };
/** Only this much further green saves ambers, because later ends are not among the candidates. */
export const AMBER_SAVING_S_MAX = 24;
/** The flow that is presumed on a fast approach whose sensors do not measure it. */
export const UNMEASURED_APPROACH_VPH = 1200;

// Adaptive control within the plan's cycle

/**
 * A held green may end this long before its force-off to find an empty dilemma zone. A coordinated one
 * may end this much earlier for another street.
 */
export const EARLY_END_S = { emptyZone: 6, coordinated: 20 };
/** The first vehicle of a lane is queued if it has stood for this long. */
export const QUEUED_AFTER_S = 10;
/**
 * A gap of `gapS` at a stop-line loop ends its queue, and `platoonS` without one begin another. A split
 * failure counts until its lane has had `greens` without one.
 */
export const SPLIT_FAILURE = { gapS: 3, platoonS: 12, greens: 2 };
/** A maximum recall ends with its traffic if the main street has this many times as much. */
export const MINOR_RECALL_RATIO = 3;

// Free operation

/**
 * Below this flow of the whole intersection, the waiting limit rarely finds a green that is extended.
 * An uncalled phase is then left to that limit, instead of running ahead of a call.
 */
export const QUIET_VPH = 180;

// Congestion

/** The weight of a lane rises linearly from 1 at this storage ratio to `full` on a full link. */
export const STORAGE_WEIGHT = { fromRatio: 0.3, full: 3 };
/** A shorter link counts as this long, so that a few vehicles do not outweigh all others. */
export const STORAGE_M_MIN = 60;
/** Length of a link that lies inside the intersection and stores no queue. */
export const INSIDE_M = 20;
/**
 * A queue reaches beyond an advance loop once it fills this share of the distance to it, and until a
 * gap there leaves only this many vehicles.
 */
export const LONG_QUEUE = { fromShare: 0.7, untilVehicles: 2 };
/** Spillback is reported when a queue fills this share of a link. */
export const FULL_SHARE = 0.9;

// Parked vehicles

/** Unused green after which a vehicle with a free lane ahead counts as parked. */
export const PARKED_AFTER_S = 15;
/** The same at the stop line, where a blocked exit is the more likely cause. */
export const PARKED_AT_LINE_AFTER_S = 45;
/** Speed at which the start of a queue travels upstream. The queue may be undetected. */
export const START_WAVE_MPS = 5;

// Vehicle movement

/** Free-flow speed as a fraction of the speed limit. */
export const FREE_SPEED_SHARE = 0.95;
/** Speed below which a vehicle counts as stopped. */
export const STOPPED_MPS = 0.5;
/**
 * If the first vehicle is stopped within this distance of the stop line, it is assumed to be
 * waiting for the signal.
 */
export const NEAR_LINE_M = 12;
/**
 * The first vehicle in a queue is assumed to be blocked if it is still stopped after this many
 * seconds of green.
 */
export const STUCK_AFTER_S = 6;
/**
 * Seconds for which a signal group is treated as blocked after its first vehicle fails to move
 * during a permissive green (`BARRED_S`) or a protected green (`STUCK_S`).
 */
export const BARRED_S = 20;
export const STUCK_S = 8;
/** `STUCK_S` doubles with each further green that the vehicle does not use, up to this time. */
export const STUCK_S_MAX = 48;
/** Averaging window for flows, in sensor updates (one per second). */
export const FLOW_STEPS_MAX = 600;
/**
 * A vehicle stopped within this distance of the stop line is treated as queued, with no remaining
 * travel time. In metres.
 */
export const QUEUE_M = 60;
/** Length of lane that a stopped vehicle occupies, in metres. */
export const VEHICLE_SPACE_M = 7.5;
/**
 * Averaging window, in sensor updates (one per second). It equals the minimum time for which a plan
 * stays in effect.
 */
export const UTILISATION_STEPS_MAX = 300;
/**
 * A moving vehicle counts towards green utilisation if it can reach the stop line within this many
 * seconds. A vehicle that was previously stopped always counts, because it belongs to the
 * discharging queue, and queue headways on high-speed roads can exceed this limit.
 */
export const AT_LINE_S = 2;

// Counts of loops and cameras

/**
 * Time constant of the exponential decay of departure counts, in seconds. After this time a
 * departure has about one third of its weight.
 */
export const COUNT_DECAY_S = 600;
/**
 * If the first vehicle stays stopped for this many seconds during a green of its lane, it is
 * assumed to need a different signal group.
 */
export const OTHER_GREEN_S = 4;
/** Time without a departure after which a lane is considered not to be discharging, in seconds. */
export const NO_DEPARTURE_S = 3;
/** Loop occupancy at or above which a vehicle is considered stopped on the loop. */
export const COVERED_OCCUPANCY = 0.95;
/** Overdue vehicles are discarded once the stop-line loop has been unoccupied for this long. */
export const LOOP_EMPTY_S = 3;
/** Fewer overdue vehicles may all have changed lanes or turned off. This many are a queue. */
export const COUNTED_QUEUE_MIN = 4;
/**
 * This many overdue vehicles are a queue behind a turn that may be waiting inside the intersection,
 * once the stop-line loop has been free for longer than `gapS`.
 */
export const HIDDEN_QUEUE = { vehicles: 2, gapS: 2 };
/** A turn is certain to have left its waiting place after this time without oncoming traffic. */
export const TURN_GAP_S = 9;
/**
 * Loops count too few vehicles into a busy turn lane, so a permissive green does not lower its wait
 * below this share of the time for which the lane has had a queue. The share never raises the wait.
 */
export const TURN_WAIT_SHARE = 0.7;
/** Drivers change to a parallel lane if its queue is shorter by more than this many vehicles. */
export const LANE_IMBALANCE_MAX = 2;
/**
 * If a vehicle is stopped on the advance loop for this many seconds, the queue is assumed to reach
 * that loop.
 */
export const LOOP_FULL_S = 3;
/**
 * Minimum length, in metres, of a detection zone whose count is used without smoothing. In a zone
 * this long, one vehicle rarely leaves during the same sensor update in which another enters.
 */
export const LONG_ZONE_M = 30;
/**
 * Maximum number of sensor updates for which a vehicle between two detection zones may go
 * uncounted.
 */
export const UNSEEN_STEPS = 2;

// Detection at and near the stop line

/** A stop-line detector of this length can stay occupied between two vehicles of a moving queue. */
export const PRESENCE_ZONE_M = 6;
/** A loop with less travel time to the stop line lies within most queues, and counts no arrivals. */
export const ADVANCE_TRAVEL_S_MIN = 3;

// Unseen demand

/** The degree of saturation of the program that is assumed before any vehicle is detected. */
export const PRIOR_SATURATION = 0.5;
/** The weight of an assumed flow, in detected vehicles. */
export const PRIOR_VEHICLES = 2;
/** The most vehicles that are estimated on one lane beyond those that its sensors detect. */
export const UNSEEN_QUEUE_MAX = 20;
/**
 * A queue whose end no loop detects grows at this multiple of the lane's departures, because these
 * understate the arrivals of a lane that gets too little green.
 */
export const BALANCE_MARGIN = 1.1;
/** Time gap between moving vehicles in a discharging queue. */
export const TIME_GAP_S = 1.3;
/**
 * The gap that ends a queue at a stop-line loop. It is longer while more than a few vehicles are
 * expected, because a slow vehicle also leaves a gap (gap reduction, as in volume-density control).
 */
export const STOP_LINE_GAP = { shortS: 3, longS: 4.5, vehicles: 2 };
/** Flows are averaged over at least this time, so that the first few vehicles do not distort them. */
export const OBSERVED_S_MIN = 60;
/** A loop is silent below this count: it has counted nothing for half an hour, or never. */
export const SILENT_COUNT = 0.05;
/**
 * A lane is expected to have had a vehicle once this many should have arrived. With random arrivals,
 * that is wrong in 5 % of the cases.
 */
export const EXPECTED_MIN = 3;
/** An advance loop is not relied on if it counts less than this share of its lanes' departures. */
export const UNDERCOUNT_SHARE = 0.7;
/** Reserve capacity for a lane whose queue cannot be observed, because arrivals vary. */
export const FLOW_MARGIN = 1.2;
/**
 * An approach is suspect if it has reported no moving vehicle this long after the start. A side
 * street with 60 vehicles an hour is silent for one minute in 37 % of the cases, and for five minutes
 * in less than 1 %. Until then, the waiting limit serves it.
 */
export const SUSPECT_AFTER_S = 300;
/**
 * A turn behind a silent sensor gets its arrow only from this time after the start, because an
 * unused arrow stops the oncoming traffic. A lane with 20 turns an hour is silent for five minutes
 * in 19 % of the cases, and for this time in less than 1 %.
 */
export const UNSEEN_ARROW_AFTER_S = 900;
/** If no approach reports anything, the program runs after this time. That delays nobody detected. */
export const ALL_SILENT_AFTER_S = 60;
/** A suspect approach or lane is presumed at most this many times as saturated as concurrent ones. */
export const CONCURRENT_FACTOR = 4;

// Detection rate of vehicle trackers

/** Each vehicle is sampled once, when it has stood for this long. */
export const SAMPLE_AFTER_S = 2;
/** Farther upstream, vehicles too often stop for other reasons than the signal. */
export const SAMPLE_RANGE_M = 100;
/** Maximum distance between the fronts of two queued vehicles, if the first is a car or a bus. */
export const CAR_SPACING_M_MAX = 11;
export const BUS_SPACING_M_MAX = 22;
/** A vehicle that is ahead by less than this is alongside, or is the head of its queue. */
export const SPACING_M_MIN = 5;
/** Assumed position of the head of a queue until one is observed. Stop lines may be set back. */
export const FRONT_M_MAX = 20;
/** Number of samples after which an old sample has about one third of its weight. */
export const SAMPLES_MAX = 50;
/** Weight of samples with a detected vehicle that proves a tracker complete. */
export const PROOF_SAMPLES = 1.5;
/** Less weight of samples with an undetected vehicle proves nothing. */
export const OUTLIER_SAMPLES = 5;
/** About half of the undetected vehicles are in samples that are skipped as doubtful. */
export const UNSEEN_WEIGHT = 2;
/** The detection rate that is assumed without samples, and its weight in samples. */
export const DETECTION_PRIOR = { rate: 0.1, samples: 2 };
/** The samples cannot resolve a lower detection rate. */
export const RATE_MIN = 0.05;
/** The detection rate from which the tracker counts as complete. */
export const COMPLETE_RATE = 0.6;
/** The evidence that the level `partial` needs, and the detection rate at which it ends again. */
export const PARTIAL = { seen: 2.5, rate: 0.12, untilRate: 0.08 };
/**
 * The evidence that a source of connected vehicles needs to leave the level `poor`. With less, a
 * share of 5 % is often overestimated by chance.
 */
export const CONNECTED_SEEN_MIN = 8;
/** After a queue has overflowed, the program counts as overloaded for this long. */
export const OVERLOADED_S = 900;
/** A queue overflows if it is this many times as long as the one that a green discharges. */
export const OVERFLOW_FACTOR = 1.6;

// Platoon forecasts

/** The planner counts an announced vehicle from this time before it reaches the stop line. */
export const PLATOON_LOOKAHEAD_S = 20;
/**
 * Time that an announced vehicle loses on its way, mostly by starting from a queue. An approach
 * without an advance loop allows less, because no detection corrects a late forecast there.
 */
export const PLATOON_LOSS_S = { withAdvance: 3, atStopLine: 1 };
/** An announced vehicle joins a queue within this time before or after its expected arrival. */
export const PLATOON_SPREAD_S = 3;
/** The flow from a neighbour is not used until its average covers this many sensor updates. */
export const PLATOON_STEPS_MIN = 120;
