// What Go sends to the page, as JSON. Don't edit this file: go test ./grader/report -update writes it from
// the Go types, which say what each field means.

/** A decoded value: a scalar's text, a struct, the end of a list, or a map. */
export type Plain =
  | string
  | { t?: string; f: [string, Plain][] }
  | { t?: string; n: number; e: Plain[] }
  | { t?: string; m: [Plain, Plain][] };

export interface ShardStep {
  at: number;
  config: number;
  groups: number[];
  serving: number[][];
}

export interface Decoded {
  values: Plain[];
  at: Record<string, number[]>;
  shards?: ShardStep[];
}

export interface Text {
  en: string;
  zh: string;
}

export interface Withheld {
  name: string;
  code?: string;
  message: Text;
}

export interface LogTerms {
  first: number;
  terms: number[];
}

export interface LogComparison {
  event: Text;
  before: LogTerms;
  expected: LogTerms;
  found: LogTerms;
}

export interface ClientOperation {
  id: number;
  client: string;
  call: number;
  return: number;
  operation: string;
  result: string;
}

export interface StepID {
  record: number;
  nth?: number;
  inService?: boolean;
}

export interface TimelineEvent {
  time: number;
  server: number;
  peer: number;
  what: Text;
  detail?: string;
  violation?: boolean;
  step?: StepID;
  record?: number;
  code?: string;
  built?: string;
  changes?: string;
}

export interface SourceLine {
  file: string;
  line: number;
  function?: string;
  text: string;
  values?: string;
  indent?: number;
  rank?: number;
  isDetail?: boolean;
}

export interface CodePath {
  count: number;
  time: number;
  title: Text;
  lines: SourceLine[];
  moreLines?: number;
  sends?: Text;
}

export interface Wait {
  count: number;
  function: string;
  at: SourceLine;
  state: Text;
  kind?: 'nil-channel' | 'cond';
  idle?: boolean;
}

export interface Activity {
  node: number;
  peer: number;
  since: number;
  paths?: CodePath[];
  morePaths?: number;
  waits?: Wait[];
}

export interface KeyHistoryLine {
  file: string;
  line: number;
  function: string;
  text?: string;
  path?: number;
  indent?: number;
  rank?: number;
  isDetail?: boolean;
  values?: Text;
}

export interface KeyHistoryRow {
  time: number;
  server: number;
  who: Text;
  what: Text;
  step?: StepID;
  variables?: string[];
  mark?: Text;
  details?: Text[];
  lines?: KeyHistoryLine[];
  omitted?: number;
  minor?: boolean;
}

export interface Place {
  file: string;
  line: number;
  function?: string;
  verb: string;
  object?: string;
  label: Text;
  server: number;
  time: number;
}

export interface KeyHistory {
  title: Text;
  rows: KeyHistoryRow[];
  heading?: Text;
  place?: Place;
  notes?: Text[];
}

export interface StateRow {
  field: string;
  values: string[];
  names?: Record<string, string>;
  changed?: number;
  relevant?: boolean;
}

export interface PointOfNoReturn {
  time: number;
  before: number;
  tried: number;
  some: number;
}

export interface Print {
  time: number;
  server: number;
  text: string;
}

export interface Omission {
  file: string;
  function: string;
  variable: string;
  what: Text;
}

export interface EncodingRow {
  encoded?: string;
  value?: string;
  decoded?: string;
  skipped?: boolean;
  assigned?: string[];
  differs?: boolean;
}

export interface Encoding {
  encoder: string;
  decoder: string;
  saved: number;
  restarted: number;
  rows: EncodingRow[];
  difference: Text;
}

export interface CauseLine {
  file: string;
  line: number;
  function?: string;
  text: string;
  role: Text;
  server: number;
  time: number;
  breakpoint?: number;
}

export interface Cause {
  rule: string;
  kind?: string;
  title: Text;
  time: number;
  server: number;
  step?: StepID;
  what?: Text;
  place?: Place;
  omission?: Omission;
  lost?: string;
  encoding?: Encoding;
  lines?: CauseLine[];
  paths?: CodePath[];
  stack?: string;
  prints?: string[];
  others?: Cause[];
  variable?: string;
}

export interface StoredFailure {
  kind: 'safety' | 'liveness' | 'budget' | 'fault' | 'engine';
  property: string;
  section: string;
  seed: number;
  time: number;
  server: number;
  servers?: number;
  message: Text;
  withheld?: Withheld[];
  round?: number;
  expected?: Text;
  found?: Text;
  logs?: LogComparison;
  history?: ClientOperation[];
  judgedOperation?: number;
  test?: string;
  source?: string;
  replay?: string;
  code?: string;
  stack?: string;
  events?: TimelineEvent[];
  activity?: Activity[];
  keyHistory?: KeyHistory;
  state?: StateRow[];
  ended?: boolean;
  pointOfNoReturn?: PointOfNoReturn;
  prints?: Print[];
  stuckOperation?: number;
  stuckSince?: number;
  cause?: Cause;
  also?: Cause[];
  steps?: TimelineEvent[];
  conclusion?: Text;
  hints?: Text[];
  generalHints?: boolean;
  evidence?: Text[];
  keyEvidence?: Text[];
  evidenceWithLines?: Text[];
  unfinished?: boolean;
  unread?: Text[];
}

export interface OpeningLine {
  file: string;
  line: number;
  function?: string;
  text?: string;
  note?: Text;
  isPlace?: boolean;
  isFocus?: boolean;
  panics?: boolean;
  alsoRan?: string[];
  beginsPath?: boolean;
}

export interface Quote {
  title?: Text;
  lines: OpeningLine[];
  sends?: Text;
}

export interface ListedMistake {
  cause: Cause;
  missing?: Text;
  code?: Quote[];
  line?: OpeningLine;
}

export interface Opening {
  message: Text;
  notes?: Text[];
  cause?: Cause;
  proven?: boolean;
  missing?: Text;
  conclusion?: Text;
  expected?: Text;
  found?: Text;
  observation?: Text;
  code?: Quote[];
  line?: OpeningLine;
  also?: ListedMistake[];
  property?: Text;
}

export interface FailureLabel {
  time: number;
  node: number;
  operation?: number;
  lines: Text[];
}

export interface Failure extends StoredFailure {
  opening: Opening;
  moreEvidence?: Text[];
  historyCode?: Quote[];
  labels?: FailureLabel[];
}

export interface ShownEntry {
  term: number;
  command: string;
}

export interface LogChange {
  record: number;
  server: number;
  unknown?: boolean;
  base: number;
  from: number;
  entries?: ShownEntry[];
  commit: number;
}

export interface VariablesInfo {
  fields: string[];
  values: string[];
  memory: [number, number, number, number][];
  disk: [number, number, number, number][];
  constants?: Record<string, Record<string, string>>;
  logs?: LogChange[];
}

export interface Question {
  kind: number;
  time: number;
  record: number;
  ask: Text;
  answer: Text[];
}

export interface RunInfo {
  test: string;
  title: Text;
  seed: number;
  passed: boolean;
  hash: string;
  grader: string;
  failure?: Failure;
  moreHints?: number;
  again?: string;
  sources: Record<string, string>;
  variables?: VariablesInfo;
  questions?: Question[];
  values: Plain[];
  at: Record<string, number[]>;
  shards?: ShardStep[];
}

export interface SkippedFile {
  file: string;
  reason: Text;
}

export interface Problem {
  file?: string;
  line?: number;
  col?: number;
  reason: Text;
  advice?: Text;
}

export interface Total {
  points: number;
  max: number;
  hiddenTests: number;
}

export interface Measurement {
  name: Text;
  used: number;
  limit: number;
  unit: Text;
  advice?: string;
}

export interface WrongStep {
  rule: string;
  time: number;
  server: number;
  what: Text;
}

export interface HarmlessViolation {
  property: string;
  time: number;
  server: number;
  message: Text;
  expected?: Text;
  found?: Text;
  cause?: Cause;
}

export interface Strike {
  step: number;
  name: string;
  restart?: boolean;
}

export interface RunResult {
  seed: number;
  status: 'passed' | 'failed' | 'skipped' | 'absent' | 'not graded';
  hash: string;
  behavior: string;
  virtual: number;
  steps: number;
  records: number;
  rpcs: number;
  bytes: number;
  applied: number;
  fuel?: number;
  budgets?: Measurement[];
  output?: number;
  undecided?: string[];
  busyLoops?: string[];
  undeclared?: Text;
  wrongSteps?: WrongStep[];
  harmless?: HarmlessViolation[];
  strike?: Strike;
  excused?: string;
  noHolds?: boolean;
  onlyRound?: number;
  killAt?: number;
  causes?: Cause[];
}

export interface Edition {
  name: string;
  module: string;
  goMod?: string;
  dir: string;
  import: string;
  number?: string;
  lacks?: string[];
  onReference?: boolean;
  why: Text;
}

export interface Error {
  kind: string;
  problems: Problem[];
  more?: number;
  unrecognized?: boolean;
  edition?: Edition;
}

export interface RacePlace {
  file: string;
  line: number;
  func?: string;
}

export interface HeldLock {
  name: string;
  reading?: boolean;
}

export interface Access {
  write: boolean;
  at: RacePlace;
  near?: boolean;
  text: string;
  in?: string;
  stack: RacePlace[];
  entry: string;
  started?: RacePlace;
  locks?: HeldLock[];
  what: Text;
}

export interface Race {
  variable: string;
  declared?: RacePlace;
  accesses?: [Access, Access];
  others?: RacePlace[];
  advice: Text;
  shared?: RacePlace[];
  test: string;
  seed: number;
  server: number;
  client: number;
  time: number;
}

export interface TestResult {
  name: string;
  part: string;
  title: Text;
  status: 'passed' | 'failed' | 'skipped' | 'absent' | 'not graded';
  points: number;
  floorPoints?: number;
  setsFloor?: boolean;
  max: number;
  runs: RunResult[];
  skippedRuns?: number;
  inCourse?: boolean;
  mitName?: string;
  failure?: StoredFailure;
  buildError?: Error;
  mistake?: string;
  sameMistakeAs?: string;
  waived?: StoredFailure;
  waivedRuns?: RunResult[];
  races?: Race[];
}

export interface PartResult {
  name: string;
  also?: string[];
  course?: string;
  skippedTests?: number;
  title: Text;
  status: 'passed' | 'failed' | 'skipped' | 'absent' | 'not graded';
  points: number;
  max: number;
  tests: TestResult[];
}

export interface VetFinding {
  check: string;
  file: string;
  line: number;
  message: Text;
}

export interface Timing {
  build: number;
  instrument: number;
  compile: number;
  run: number;
  total: number;
  known?: number;
}

export interface Result {
  format: number;
  grader: string;
  rules?: number;
  lab: string;
  labHash: string;
  program: string;
  go?: string;
  module?: string;
  edition?: string;
  editionReason?: Text;
  raft?: string;
  skippedFiles?: SkippedFile[];
  unmatchedTests?: string[];
  goTestProblems?: Problem[];
  seed: number;
  seeds: number;
  status: 'passed' | 'failed' | 'skipped' | 'absent' | 'not graded';
  points: number;
  max: number;
  total?: Total;
  pointNotes?: Text[];
  parts: PartResult[];
  further?: TestResult[];
  unread?: Text[];
  racesUnchecked?: Text;
  vet?: VetFinding[];
  hash: string;
  timing: Timing;
}

export interface Run {
  part: string;
  test: string;
  seed: number;
}

export interface LatentMistake {
  kind: string;
  passed: RunResult;
}

export interface Outcome {
  run: RunResult;
  latent?: LatentMistake;
  failure?: Failure;
}

export interface Counterexample {
  scenario: number;
  actionsBefore: number;
  actions: number;
  scenariosTried: number;
  script: string;
  test: TestResult;
}

export interface HuntResult {
  format: number;
  grader: string;
  program: string;
  go?: string;
  module?: string;
  seed: number;
  scenarios: number;
  virtual: number;
  status: 'passed' | 'failed' | 'skipped' | 'absent' | 'not graded';
  found?: Counterexample;
  timing: Timing;
}

export interface LabTest {
  name: string;
  title: Text;
  points: number;
  servers: number;
  seeds: number;
}

export interface LabPart {
  name: string;
  also?: string[];
  title: Text;
  points: number;
  tests: LabTest[];
}

export interface Lab {
  format: number;
  lab: string;
  title: Text;
  labHash: string;
  parts: LabPart[];
}

export interface AdviceItem {
  test: string;
  text: Text;
  code?: Quote[];
  detail?: Text;
}

export interface ReportProblem {
  kind: string;
  name?: string;
  title: Text;
  note?: Text;
  isNoteRepeated?: boolean;
  effect?: Text;
  line?: OpeningLine;
  where?: Text;
  tests: string[];
  race?: Race;
  advice?: AdviceItem;
}

export interface Finding {
  check: string;
  file: string;
  line: number;
  col: number;
  message: Text;
}

export interface Edit {
  file: string;
  from: number;
  to: number;
  text: string;
}

export interface Item {
  name: string;
  kind: string;
  type?: string;
  doc?: string;
  rank?: number;
  import?: Edit;
}

export interface Hover {
  from: number;
  to: number;
  code: string;
  doc?: string;
}

export interface CodePlace {
  file: string;
  line: number;
}

export interface Fix {
  file: string;
  line: number;
  col: number;
  title: Text;
  edits: Edit[];
}

export interface LiveAction {
  at: number;
  line: string;
}

export interface LiveScenario {
  setup: string;
  gestures: LiveAction[];
  readFrom?: number;
}

export interface Span {
  file: string;
  from: number;
  to: number;
}

export interface Assignment {
  field: string;
  before: string;
  after: string;
  line?: Span;
}

export interface ServerStep {
  message?: number;
  handler?: Span;
  ran?: Record<string, number[]>;
  changes?: Assignment[];
  saved?: Record<string, string>;
}

export interface LiveUpdate {
  now: number;
  ended: boolean;
  servers: number;
  clients: number;
  groupSize: number;
  steps: Record<string, ServerStep>;
  lines: Record<string, string>;
}

export interface Meaning {
  name: string;
  chosen: string;
  options: string[];
  open: boolean;
}
