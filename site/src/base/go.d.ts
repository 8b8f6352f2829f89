// What Go and the page send to each other. Don't edit this file: make golden writes it from the Go declarations,
// which say what each field means. See internal/dev/pagetypes.

/** The JSON text of a T. The property exists only for the type checker. */
export type Json<T> = string & { readonly encodes: [T] };

/** A decoded value: a scalar's text, a struct, the end of a list, or a map. */
export type Plain =
  | string
  | { t?: string; f: [string, Plain][] }
  | { t?: string; n: number; e: Plain[] }
  | { t?: string; m: [Plain, Plain][] };

/** internal/i18n.Text */
export interface Text {
  en: string;
  zh: string;
}

/** internal/sandbox/datafile.Withheld */
export interface Withheld {
  name: string;
  code?: string;
  message: Text;
}

/** internal/sim/wronglog.LogTerms */
export interface LogTerms {
  first: number;
  terms: number[];
}

/** internal/sim/wronglog.LogComparison */
export interface LogComparison {
  event: Text;
  before: LogTerms;
  expected: LogTerms;
  found: LogTerms;
}

/** internal/check.Operation */
export interface ClientOperation {
  id: number;
  client: string;
  call: number;
  return: number;
  operation: string;
  result: string;
}

/** grader.Violation */
export interface Violation {
  kind: 'budget' | 'engine' | 'fault' | 'liveness' | 'safety';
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
}

/** internal/sim/step.ID */
export interface StepID {
  record: number;
  nth?: number;
  inService?: boolean;
}

/** grader.TimelineEvent */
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

/** grader.SourceLine */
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

/** grader.Path */
export interface CodePath {
  count: number;
  time: number;
  title: Text;
  lines: SourceLine[];
  moreLines?: number;
  sends?: Text;
}

/** grader.Wait */
export interface Wait {
  count: number;
  function: string;
  at: SourceLine;
  state: Text;
  kind?: 'cond' | 'nil-channel';
  idle?: boolean;
}

/** grader.Activity */
export interface Activity {
  node: number;
  peer: number;
  since: number;
  paths?: CodePath[];
  morePaths?: number;
  waits?: Wait[];
}

/** grader.KeyLine */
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

/** grader.KeyRow */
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

/** grader.Place */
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

/** grader.KeyHistory */
export interface KeyHistory {
  title: Text;
  rows: KeyHistoryRow[];
  heading?: Text;
  place?: Place;
  notes?: Text[];
}

/** grader.StateRow */
export interface StateRow {
  field: string;
  values: string[];
  names?: Record<string, string>;
  changed?: number;
  relevant?: boolean;
}

/** grader.PointOfNoReturn */
export interface PointOfNoReturn {
  time: number;
  before: number;
  tried: number;
  some: number;
}

/** grader.Print */
export interface Print {
  time: number;
  server: number;
  text: string;
}

/** grader.Facts */
export interface Facts {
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
}

/** grader.Omission */
export interface Omission {
  file: string;
  function: string;
  variable: string;
  what: Text;
}

/** grader.EncodingRow */
export interface EncodingRow {
  encoded?: string;
  value?: string;
  decoded?: string;
  skipped?: boolean;
  assigned?: string[];
  differs?: boolean;
}

/** grader.Encoding */
export interface Encoding {
  encoder: string;
  decoder: string;
  saved: number;
  restarted: number;
  rows: EncodingRow[];
  difference: Text;
}

/** grader.CauseLine */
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

/** grader.Cause */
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

/** grader.Explanation */
export interface Explanation {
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

/** grader.Failure */
export interface StoredFailure extends Violation, Facts, Explanation {
}

/** grader/explain/view.Line */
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

/** grader/explain/view.Quote */
export interface Quote {
  title?: Text;
  lines: OpeningLine[];
  sends?: Text;
}

/** grader/explain/view.Finding */
export interface ListedMistake {
  cause: Cause;
  missing?: Text;
  code?: Quote[];
  line?: OpeningLine;
}

/** grader/explain/view.Opening */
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

/** grader/explain/view.Label */
export interface FailureLabel {
  time: number;
  node: number;
  operation?: number;
  lines: Text[];
}

/** grader/explain/view.Failure */
export interface Failure extends StoredFailure {
  opening: Opening;
  moreEvidence?: Text[];
  historyCode?: Quote[];
  labels?: FailureLabel[];
}

/** internal/roles.ShownEntry */
export interface ShownEntry {
  term: number;
  command: string;
}

/** internal/roles.LogChange */
export interface LogChange {
  record: number;
  server: number;
  unknown?: boolean;
  base: number;
  from: number;
  entries?: ShownEntry[];
  commit: number;
}

/** grader/explain/recording.Variables */
export interface VariablesInfo {
  fields: string[];
  values: string[];
  memory: [number, number, number, number][];
  disk: [number, number, number, number][];
  constants?: Record<string, Record<string, string>>;
  logs?: LogChange[];
}

/** grader/explain/recording.Question */
export interface Question {
  kind: number;
  time: number;
  record: number;
  ask: Text;
  answer: Text[];
}

/** internal/shards.ShardStep */
export interface ShardStep {
  at: number;
  config: number;
  groups: number[];
  serving: number[][];
}

/** grader/report.Decoded */
export interface Decoded {
  values: Plain[];
  at: Record<string, number[]>;
  shards?: ShardStep[];
}

/** grader/report.runInfo */
export interface RunInfo extends Decoded {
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
}

/** grader/report.recordedRun */
export interface RecordedRun extends RunInfo {
  trace: string;
}

/** internal/sim.Header */
export interface TraceHeader {
  engine: string;
  lab?: string;
  test?: string;
  seed: number;
  servers: number;
  clients: number;
  groupSize?: number;
  module?: string;
  go?: string;
  failure?: Record<string, string>;
  lines?: Record<string, string>;
  extra?: Record<string, string>;
  types?: unknown;
}

/** grader/build.Library */
export interface GoLibrary {
  go: string;
  debug: Record<string, string>;
}

/** wasm/toolchain.File */
export interface ToolchainFile {
  parts: string[];
  bytes: number;
}

/** wasm/toolchain.Place */
export interface PackLocation {
  file: string;
  at: number;
  size: number;
}

/** wasm/toolchain.Manifest */
export interface Manifest extends GoLibrary {
  files: Record<string, ToolchainFile>;
  export: Record<string, PackLocation>;
  objects: Record<string, PackLocation>;
  kit: Record<string, PackLocation>;
  modules: Record<string, string>;
  key: string;
}

/** wasm/internal/toys.State */
export interface ToyState {
  term: number;
  leads: boolean;
  commit: number;
  first: number;
  log: number[];
  store: Record<string, string>;
  note: string;
}

/** grader/internal/learn/clinic.Clue */
export interface Clue {
  match: string;
  nth?: number;
}

/** grader/internal/learn/clinic.Fix */
export interface CaseFix {
  code: string;
  correct?: boolean;
  why: Text;
}

/** grader/internal/learn/clinic.Case */
export interface Case {
  bug: string;
  title: Text;
  story: Text;
  test: string;
  seed: number;
  property: string;
  others: string[];
  event?: Text;
  clue: Clue;
  moment: Text;
  file: string;
  broken: string;
  fixes: CaseFix[];
  needs?: Text;
  section: string;
  rule: Text;
}

/** grader/internal/learn/casestudy.Event */
export interface CaseEvent {
  time: number;
  server: number;
  record: number;
  what: Text;
  facts: Text[];
  response: Text;
}

/** grader/internal/learn/casestudy.Study */
export interface Study {
  ending: Text;
  events: CaseEvent[];
  answer: number;
  ran: CodePath;
  code: Quote[];
  hints: Text[];
}

/** grader/internal/learn/steps/sitedata.rewrite */
export interface Rewrite {
  folder: string;
  methods: string[];
  removed: string[];
  body: string;
  task: string;
}

/** grader/internal/learn/steps/sitedata.exercise */
export interface Exercise {
  number: number;
  name: string;
  lesson: string;
  tests: string[];
  exam: string[];
  title: string;
  problem: string;
  task: string;
  rule: string;
  hints: string[];
  pseudocode: string;
  file: string;
  given: string;
  solution: string;
  method: string;
  caller: string;
  rewrite?: Rewrite;
  sameFunction: number;
}

/** grader/internal/learn/steps.Piece */
export interface Piece {
  file: string;
  head: string;
  code: string;
  from: number;
  needed: number;
  stub?: string;
}

/** grader/internal/learn/steps.Course */
export interface Course {
  name: string;
  folder: string;
  header: string;
  replacements: [string, string][];
  added: string;
}

/** grader/internal/learn/steps.Offer */
export interface Offer {
  title: string;
  text: string;
}

/** grader/internal/learn/steps.Finale */
export interface FinaleText {
  built: string;
  failing: string;
  testing: string;
  passed: string;
  unproven: string;
  run: Offer;
  keyValue: Offer;
  again: Offer;
  course: Offer;
  runCommand: string;
  unpack: string;
}

/** grader/internal/learn/steps/sitedata.siteData */
export interface ExerciseSet {
  steps: Exercise[];
  pieces: Piece[];
  skeleton: Record<string, string>;
  courses: Course[];
  finale: FinaleText;
  suspects: Record<string, number[]>;
}

/** grader/internal/learn/realcluster.Readme */
export interface Readme {
  head: string;
  section: string;
}

/** grader/internal/learn/realcluster/sitedata.siteData */
export interface RealCluster {
  module: string;
  program: Record<string, string>;
  markerFile: string;
  storeFile: string;
  readmes: Record<string, Readme>;
  stubs: Record<string, string>;
  stubHashes: Record<string, number[]>;
  outdatedHashes: Record<string, number[]>;
}

/** grader/submission.Problem */
export interface Problem {
  file?: string;
  line?: number;
  col?: number;
  reason: Text;
  advice?: Text;
}

/** grader/web.errorResponse */
export interface ErrorResponse {
  error: string;
  cause: 'build' | 'internal' | 'interrupt' | 'usage';
  kind?: 'compile' | 'detector' | 'internal' | 'refused' | 'too slow' | 'toolchain' | 'unsupported' | 'usage';
  problems?: Problem[];
  more?: number;
}

/** grader/report.labTest */
export interface LabTest {
  name: string;
  title: Text;
  points: number;
  servers: number;
  seeds: number;
}

/** grader/report.labPart */
export interface LabPart {
  name: string;
  also?: string[];
  title: Text;
  points: number;
  tests: LabTest[];
}

/** grader/report.labList */
export interface Lab {
  format: number;
  lab: string;
  title: Text;
  labHash: string;
  parts: LabPart[];
}

/** grader/web.byteRange */
export interface ByteRange {
  at: number;
  size: number;
}

/** grader/web.manifest */
export interface LibraryManifest extends GoLibrary {
  export: Record<string, ByteRange>;
  modules: Record<string, string>;
}

/** grader/vet.Finding */
export interface Finding {
  check: string;
  file: string;
  line: number;
  col: number;
  message: Text;
}

/** grader/build.Command */
export interface BuildCommand {
  tool: string;
  args: string[];
  files: Record<string, Uint8Array>;
  imports: string[];
  package: string;
  out: string;
  key: string;
}

/** grader/web.buildPlan */
export interface BuildPlan {
  commands: BuildCommand[];
}

/** grader/web.editorQuery */
export interface EditorQuery {
  files: Record<string, string>;
  file: string;
  at: number;
  name?: string;
}

/** internal/source/editor.Edit */
export interface Edit {
  file: string;
  from: number;
  to: number;
  text: string;
}

/** internal/source/editor.Item */
export interface Item {
  name: string;
  kind: string;
  type?: string;
  doc?: string;
  rank?: number;
  import?: Edit;
}

/** grader/web.completions */
export interface Completions {
  from: number;
  items?: Item[];
}

/** internal/source/editor.Hover */
export interface Hover {
  from: number;
  to: number;
  code: string;
  doc?: string;
}

/** internal/source/editor.Place */
export interface CodePlace {
  file: string;
  line: number;
}

/** grader/web.renaming */
export interface Renaming {
  edits?: Edit[];
  problem: Text;
}

/** internal/source/editor.Fix */
export interface Fix {
  file: string;
  line: number;
  col: number;
  title: Text;
  edits: Edit[];
}

/** grader/web.openRequest */
export interface GradingOptions {
  hash?: string;
  lab?: string;
  raft?: string;
  go: string;
  files?: Record<string, string>;
  parts?: string[];
  run?: string;
  seed?: number;
  seeds?: number;
  lang: string;
  all?: boolean;
  exam?: boolean;
  lastFailures?: string;
  scenario?: string;
  stage?: boolean;
}

/** grader.Run */
export interface Run {
  part: string;
  test: string;
  seed: number;
}

/** grader/web.openedProgram */
export interface OpenedProgram {
  module: string;
  runs: Run[];
}

/** internal/lab/script.Measurement */
export interface Measurement {
  name: Text;
  used: number;
  limit: number;
  unit: Text;
  advice?: string;
}

/** internal/protocol/observer.WrongStep */
export interface WrongStep {
  rule: string;
  time: number;
  server: number;
  what: Text;
}

/** grader.HarmlessViolation */
export interface HarmlessViolation {
  property: string;
  time: number;
  server: number;
  message: Text;
  expected?: Text;
  found?: Text;
  cause?: Cause;
}

/** internal/lab/script.Strike */
export interface Strike {
  step: number;
  name: string;
  restart?: boolean;
}

/** grader.RunResult */
export interface RunResult {
  seed: number;
  status: 'absent' | 'failed' | 'not graded' | 'passed' | 'skipped';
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

/** grader.LatentMistake */
export interface LatentMistake {
  kind: string;
  passed: RunResult;
}

/** grader.Outcome */
export interface StoredOutcome {
  run: RunResult;
  failure?: StoredFailure;
  latent?: LatentMistake;
}

/** grader/web.finishedRun */
export interface FinishedRun {
  index: number;
  outcome: StoredOutcome;
}

/** grader/web.scheduleUpdate */
export interface ScheduleUpdate {
  pending: number[];
  lastFailures: string;
}

/** grader/explain/view.Outcome */
export interface Outcome extends Omit<StoredOutcome, 'failure'> {
  failure?: Failure;
}

/** grader/web.runResponse */
export interface RunResponse {
  outcome: Json<Outcome>;
  trace?: Uint8Array;
}

/** grader.SkippedFile */
export interface SkippedFile {
  file: string;
  reason: Text;
}

/** grader.Total */
export interface Total {
  points: number;
  max: number;
  hiddenTests: number;
}

/** grader/submission.Edition */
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

/** grader/submission.Error */
export interface BuildError {
  kind: 'compile' | 'detector' | 'internal' | 'refused' | 'too slow' | 'toolchain' | 'unsupported' | 'usage';
  problems: Problem[];
  more?: number;
  unrecognized?: boolean;
  edition?: Edition;
}

/** internal/racedetector.Place */
export interface RacePlace {
  file: string;
  line: number;
  func?: string;
}

/** internal/racedetector.Lock */
export interface HeldLock {
  name: string;
  reading?: boolean;
}

/** internal/racedetector.Access */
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

/** internal/racedetector.Race */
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

/** grader.TestResult */
export interface TestResult {
  name: string;
  part: string;
  title: Text;
  status: 'absent' | 'failed' | 'not graded' | 'passed' | 'skipped';
  points: number;
  floorPoints?: number;
  setsFloor?: boolean;
  max: number;
  runs: RunResult[];
  skippedRuns?: number;
  inCourse?: boolean;
  mitName?: string;
  failure?: StoredFailure;
  buildError?: BuildError;
  mistake?: string;
  sameMistakeAs?: string;
  waived?: StoredFailure;
  waivedRuns?: RunResult[];
  races?: Race[];
}

/** grader.PartResult */
export interface PartResult {
  name: string;
  also?: string[];
  course?: string;
  skippedTests?: number;
  title: Text;
  status: 'absent' | 'failed' | 'not graded' | 'passed' | 'skipped';
  points: number;
  max: number;
  tests: TestResult[];
}

/** grader.VetFinding */
export interface VetFinding {
  check: string;
  file: string;
  line: number;
  message: Text;
}

/** grader.Timing */
export interface Timing {
  build: number;
  instrument: number;
  compile: number;
  run: number;
  total: number;
  known?: number;
}

/** grader.Result */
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
  status: 'absent' | 'failed' | 'not graded' | 'passed' | 'skipped';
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

/** grader.Counterexample */
export interface Counterexample {
  scenario: number;
  actionsBefore: number;
  actions: number;
  scenariosTried: number;
  script: string;
  test: TestResult;
}

/** grader.HuntResult */
export interface HuntResult {
  format: number;
  grader: string;
  program: string;
  go?: string;
  module?: string;
  seed: number;
  scenarios: number;
  virtual: number;
  status: 'absent' | 'failed' | 'not graded' | 'passed' | 'skipped';
  found?: Counterexample;
  timing: Timing;
}

/** grader/web.analyzedFailure */
export interface AnalyzedFailure extends Failure {
  needsReference?: boolean;
}

/** grader/explain/view.AdviceItem */
export interface AdviceItem {
  test: string;
  text: Text;
  code?: Quote[];
  detail?: Text;
}

/** grader/explain/view.Problem */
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

/** grader/web.reviewedResult */
export interface ReviewedResult extends Result {
  problems: ReportProblem[];
}

/** grader/internal/progress.Summary */
export interface ChangeSummary {
  head: string;
}

/** grader/web.review */
export interface Review {
  result: ReviewedResult;
  change?: ChangeSummary;
}

/** grader/web.raceCheck */
export interface RaceCheck {
  races: Race[];
  unchecked?: Text;
  problems: ReportProblem[];
}

/** grader/web.visibleFile */
export interface VisibleFile {
  path: string;
  name: string;
}

/** grader/web.logRequest */
export interface LogRequest {
  index: number;
  outcome: StoredOutcome;
  lang: string;
  verbose: boolean;
  onlyFile?: VisibleFile;
}

/** grader/internal/learn/blame.Step */
export interface BlameStep {
  number: number;
  name: string;
  file: string;
  given: string;
  sameFunction: number;
}

/** grader/internal/learn/blame.Folder */
export interface BlameFolder {
  files: Record<string, string>;
  steps: BlameStep[];
}

/** grader/internal/learn/blame.Question */
export interface BlameQuestion extends BlameFolder {
  upTo: number;
  failed: (Pick<TestResult, 'part' | 'name'> & { failure: Partial<StoredFailure> })[];
  explained?: Partial<StoredFailure>;
}

/** grader/internal/learn/blame.Line */
export interface BlameLine {
  file: string;
  line: number;
  role?: Text;
}

/** grader/internal/learn/blame.Answer */
export interface BlameAnswer {
  step: number;
  kind: 'probable' | 'unwritten' | 'wrong';
  lines: BlameLine[];
  shown: number;
  cluster: number;
  byCause: boolean;
  shared?: [number, number];
}

/** grader/internal/learn/repair.Task */
export interface RepairTask {
  file: string;
  test: string;
  needs?: Text;
}

/** grader/internal/learn/repair.Verdict */
export interface RepairDecision {
  headline: Text;
  failed?: TestResult;
}

/** grader/web.failedTest */
export interface FailedTest extends Omit<TestResult, 'failure'> {
  failure: Failure;
}

/** grader/web.repairVerdict */
export interface RepairVerdict extends Omit<RepairDecision, 'failed'> {
  failed?: FailedTest;
  run: number;
  outcome?: Outcome;
}

/** grader/web.brokenRule */
export interface BrokenRule {
  result: Result;
  runs: Run[];
  run: number;
  outcome: Outcome;
}

/** grader/web.briefQuestion */
export interface BriefQuestion {
  test: Pick<TestResult, 'part' | 'name' | 'failure'> & Partial<TestResult>;
  functions: string[];
}

/** grader/internal/learn/repair.Brief */
export interface ExamBrief {
  rule: Text;
  sentence: Text;
  lines?: OpeningLine[];
  details: Failure;
  canRepeat: boolean;
}

/** grader/internal/courselabs.Test */
export interface CheckoutTest {
  name: string;
  title: Text;
  mitName: string;
  extra: boolean;
}

/** grader/internal/courselabs.Part */
export interface CheckoutPart {
  name: string;
  titles: Text[];
  tests: CheckoutTest[];
}

/** grader/internal/courselabs.Lab */
export interface CheckoutLab {
  name: string;
  title: Text;
  onRaft: boolean;
  parts: CheckoutPart[];
  tests: CheckoutTest[];
}

/** grader/internal/courselabs.Contents */
export interface CheckoutContents {
  year: string;
  why: Text;
  labs: CheckoutLab[];
  lastBegun: string;
}

/** grader/web.analysis */
export interface Analysis {
  problems: ReportProblem[];
  test?: string;
  failure?: Failure;
}

/** grader/web.reportRequest */
export interface ReportRequest {
  lang: string;
  width: number;
  verbose: boolean;
  hints: number;
  files: Record<string, string>;
  lastBegun: string;
  buildError?: ErrorResponse;
}

/** grader/internal/learn/livecluster.Meaning */
export interface Meaning {
  name: string;
  chosen: string;
  options: string[];
  open: boolean;
}

/** grader/internal/learn/livecluster.Action */
export interface LiveAction {
  at: number;
  line: string;
}

/** grader/internal/learn/livecluster.Scenario */
export interface LiveScenario {
  setup: string;
  gestures: LiveAction[];
  readFrom?: number;
}

/** grader/internal/learn/livecluster.Span */
export interface Span {
  file: string;
  from: number;
  to: number;
}

/** grader/internal/learn/livecluster.Assignment */
export interface Assignment {
  field: string;
  before: string;
  after: string;
  line?: Span;
}

/** grader/internal/learn/livecluster.ServerStep */
export interface ServerStep {
  message?: number;
  handler?: Span;
  ran?: Record<string, number[]>;
  changes?: Assignment[];
  saved?: Record<string, string>;
}

/** grader/internal/learn/livecluster.Update */
export interface LiveUpdate {
  now: number;
  ended: boolean;
  servers: number;
  clients: number;
  groupSize: number;
  steps: Record<string, ServerStep>;
  lines: Record<string, string>;
}

/** grader/web.liveResponse */
export interface LiveResponse {
  update: Json<LiveUpdate>;
  decoded: Json<Decoded>;
  records: Uint8Array;
  line: string;
}

/** The functions of grader/web. If one fails, it returns a Json<ErrorResponse> instead. */
export interface GraderFunctions {
  lab(name: string): Json<Lab>;
  library(toolchain: Json<LibraryManifest>, exportData: Uint8Array): Json<unknown>;
  check(files: Json<Record<string, string>>, lab: string, raft: string): Json<unknown>;
  vet(files: Json<Record<string, string>>, lab: string, raft: string): Json<Finding[]>;
  plan(files: Json<Record<string, string>>, lab: string, raft: string): BuildPlan;
  explain(output: string): Json<unknown>;
  docs(file: string): Json<unknown>;
  format(text: string): Json<string>;
  complete(q: Json<EditorQuery>): Json<Completions>;
  hover(q: Json<EditorQuery>): Json<Hover | null>;
  define(q: Json<EditorQuery>): Json<CodePlace | null>;
  rename(q: Json<EditorQuery>): Json<Renaming>;
  fixes(files: Json<Record<string, string>>): Json<Fix[]>;
  open(request: Json<GradingOptions>, wasm: Uint8Array | undefined): Json<OpenedProgram>;
  schedule(finished: Json<FinishedRun[]>): Json<ScheduleUpdate>;
  run(i: number): RunResponse;
  result(outcomes: Json<(Outcome | null)[]>): Json<Result>;
  hunt(i: number, shrinking: (runs: number) => void): Json<HuntResult>;
  cause(i: number, outcome: Json<StoredOutcome>): Json<AnalyzedFailure>;
  compare(i: number, outcome: Json<StoredOutcome>, explained: Json<StoredFailure>, wasm: Uint8Array | undefined): Json<Failure>;
  review(outcomes: Json<(Outcome | null)[]>, lang: string): Json<Review>;
  races(outcomes: Json<(Outcome | null)[]>): Json<RaceCheck>;
  log(r: Json<LogRequest>): Json<string>;
  recording(r: Json<Run>): Json<RecordedRun>;
  decoded(trace: Uint8Array): Json<Decoded>;
  blame(question: Json<BlameQuestion>): Json<BlameAnswer>;
  repair(outcomes: Json<(Outcome | null)[]>, task: Json<RepairTask>): Json<RepairVerdict>;
  exam(outcomes: Json<(Outcome | null)[]>): Json<BrokenRule | null>;
  brief(question: Json<BriefQuestion>): Json<ExamBrief>;
  contents(files: Json<Record<string, string>>): Json<CheckoutContents>;
  analyze(outcomes: Json<(Outcome | null)[]>, milliseconds: number, onReference: Uint8Array | undefined): Json<Analysis>;
  warn(): Json<RaceCheck>;
  report(r: Json<ReportRequest>): Json<string>;
  liveInterpret(answers: Json<Record<string, string>>): Json<Meaning[]>;
  liveNew(servers: number, seed: number): Json<LiveScenario>;
  liveScenario(until: number): Json<LiveScenario>;
  liveFile(until: number): Json<string>;
  liveFollow(until: number, limit: number): Json<boolean>;
  livePlay(scenario: Json<LiveScenario>, from: number): LiveResponse;
  liveWatch(run: number, from: number, until: number): LiveResponse;
  liveAdvance(until: number, limit: number): LiveResponse;
  liveAct(line: string): LiveResponse;
  replay(scenario: string): Json<Failure | null>;
}

/** wasm/internal/session.Refusal */
export type ClusterRefusal = 'badSetting' | 'badText' | 'clientBusy' | 'messageGone' | 'noSuchServer' | 'runFull' | 'slowHeartbeat' | 'unsupported';

/** The functions of wasm/cluster. */
export interface ClusterFunctions {
  engine: string;
  create(script: string): number | { error: string; refusal: ClusterRefusal };
  rewind(t: number, actions: number): number | { error: string; refusal: ClusterRefusal };
  act(action: string): string | { error: string; refusal: ClusterRefusal };
  advance(t: number, budget: number): number;
  take(): Uint8Array;
  flights(): Uint8Array;
  hash(): string;
  script(): string;
  election(seed: number, minMs: number, maxMs: number, limitMs: number): number;
}
