/** Recognises the names that UTDF 8 gives to its rows, which tell a row from a line of text. */
import { normaliseName } from '../../csv/column-names.ts';

/** `#` stands for the number of a phase, a detector or a node. */
const NAMES = {
  network:
    'UTDFVersion Metric YellowTime AllRedTime HV DefWidth DefFlow VehLength HeavyVehLength CriticalGap ' +
    'FollowUpTime StopThresholdSpeed CriticalMergeGap PedSpeed ScenarioDate ScenarioTime',
  links:
    'UpID Lanes Name Distance Speed Time Grade Median Offset TWLTL CrosswalkWidth MandatoryDistance#? ' +
    'PositioningDistance#? CurvePt[XYZ] LinkIsHidden StreetNameIsHidden',
  lanes:
    'UpNode DestNode Shared Width Storage Taper StLanes Phase# PermPhase# LostTime LostTimeAdjust ' +
    'IdealFlow SatFlow SatFlowPerm AllowRTOR SatFlowRTOR Volume Peds Bicycles PHF Growth HeavyVehicles ' +
    'BusStops Midblock TravelTime RightChanneled RightRadius AddLanes Alignment EnterBlocked ' +
    'HeadwayFact TurningSpeed FirstDetect LastDetect SwitchPhase NumDetects ExitLanes CBD SignControl ' +
    'Detect(Phase|Pos|Size|Type|Extend|Queue|Delay)# LaneGroupFlow TrafficInSharedLane',
  timeplans: 'ControlType CycleLength LockTimings ReferencedTo ReferencePhase Master Yield Node#',
  phases:
    'BRP MinGreen MaxGreen VehExt TimeBeforeReduce TimeToReduce MinGap Yellow AllRed Recall Walk ' +
    'DontWalk PedCalls MinSplit DualEntry InhibitMax Start End Yield170 LocalStart LocalYield ' +
    'LocalYield170 ActGreen',
};
const ALTERNATIVES = Object.values(NAMES).join(' ').replaceAll(' ', '|').replaceAll('#', '(\\d+)');
const RECORD_NAME = new RegExp(`^(${ALTERNATIVES})$`, 'i');

export const isRecordName = (cell: string): boolean => RECORD_NAME.test(normaliseName(cell));
