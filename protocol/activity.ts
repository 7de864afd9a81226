/** Lets a long computation say what it is doing, without knowing where that is shown. */

/** Receives the current activity, such as `converting signal 12 of 400`. It may be called often. */
export type ReportActivity = (activity: string) => void;
