package report

// messages holds the texts of this package in one language. For a format string, the comment lists its arguments after
// "args:". A test checks that no text is missing and that both languages use the same arguments.
type messages struct {
	comma         string // separates the items of a list
	inParentheses string // args: a remark to append to a text

	server, client string // the word before a node's number, as in "server 1"
	possessive     string // joins a node and its variable, as in "server 1's log"

	// The status line during a grading.
	phaseCheck, phaseLibrary, phaseSelfTest, phaseBuild, phaseCompile, phaseTest, phaseHunt string

	phaseShrink      string // args: number of actions left in the scenario
	phaseCause       string // args: verdict
	libraryNote      string
	failedSoFar      string // args: number of failed tests
	interrupted      string // args: finished tests, total tests
	interruptedRuns  string // args: finished runs, total runs
	interruptedEarly string // the first test had not begun

	// The status of a test and its runs.
	ok, fail, skip, ungraded string
	seedsFail                string // args: failed runs, total runs, list of failing seeds
	runsFail                 string // args: failed runs, total runs
	skippedRuns              string // args: number of skipped runs

	// The name of each kind of failure, and notes on failures for which the student may not be responsible.
	safety, liveness, budget, fault, engine string

	// The line that names the violated property.
	property string

	// The labels of a warning, of the first build error or data race, and of suggested commands.
	warning, fixFirst, runIt, next string

	// The titles of a failure's sections.
	timeline, history, events, testLine, stack, output string
	evidence, unread, reproduce, lockHolder, variables string

	// The details of a failure.
	at              string // args: time
	seedAt          string // args: seed, time
	onNode          string // args: node name
	expected, found string
	nothingPrinted  string // stands in for an empty expected or actual value
	hint, moreHints string // args: number of the hint
	moreLines       string // args: number of omitted lines
	omittedRows     string // args: number of omitted rows
	moreDetails     string
	ended           string // args: node name

	// Sentences about the time at which a failure became inevitable. Their format arguments are the fields of
	// grader.PointOfNoReturn.
	certain, certainAlways, certainLate string

	// The cause of a failure.
	builtAt     string // args: source position
	builtNearby string // args: line number in the same file
	printedBy   string // args: node name
	sameStep    string // args: list of source positions
	firstCause  string // args: test name
	andMore     string // args: list of test names, number of omitted names

	// The table of points and the verdict.
	part, tests, points, total string
	absent                     string // replaces the test count of a part that this year's MIT lab doesn't have
	skippedTests               string // args: number of skipped tests
	allPassed, someFailed      string
	totalPoints                string // args: points, maximum points
	notGraded, notGradedWhy    string
	counts                     string // args: failed tests, total tests, counts by kind of failure
	courseTests, extraTests    string // args: passed tests, total tests
	courseTestsBroken          string // args: the position of the first error
	failedCourseTests          string // args: list of test names
	goTestHead                 string
	moreGoTestProblems         string
	stopped                    string // args: tests that ran, total tests
	stoppedWhy                 string
	partsDone                  string // args: list of passed parts, next part
	labOf                      string // args: lab, course year
	onReference                string

	// Advice and other remarks that cost no points.
	extraLine    string // args: list of test names, message
	nextSentence string // args: a sentence to append to another
	postponed    string // args: number of skipped tests, part
	undecided    string // args: number of runs, description of the first run
	testAndSeed  string // args: test, seed
	busyLoop     string // args: list of source positions

	// The details of the build and the runs, in a verbose report.
	detected      string // args: course year and the evidence for it
	skippedFile   string // args: file, reason
	builtWith     string // args: Go release, hash of the module
	seedAndHashes string // args: seed, hash of the tests, hash of all runs
	timings       string // args: durations of building, compiling and running
	cachedRuns    string // args: number of runs whose result came from the cache

	// The table of limits, such as the number of RPCs.
	budgets, budgetName, used, limit, noBudgets string

	// The list of a lab's tests.
	listHead string // args: lab, number of parts, number of tests, points

	// Errors that prevent a result.
	buildUsage, buildRefused, buildCompile, buildSlow, buildToolchain, buildDetector, buildInternal string
	labBroken, noTests, engineFailed, cancelled, moreProblems, engineAdvice                         string

	sameProblem string // args: list of source positions
}

var english = messages{
	comma: ", ", inParentheses: " (%s)",
	server: "server", client: "client", possessive: "'s ",

	phaseCheck:    "reading your files",
	phaseLibrary:  "compiling Go's standard library for WebAssembly",
	phaseSelfTest: "testing this Go release",
	phaseBuild:    "compiling your code",
	phaseCompile:  "compiling to machine code",
	phaseTest:     "testing",
	phaseHunt:     "running random scenarios",
	phaseShrink:   "shrinking the scenario, %d actions left",
	libraryNote:   "This is the first run with this Go release, so grade compiles Go's standard library for WebAssembly. That takes half a minute, once.",
	failedSoFar:   "%d failed",

	ok: "ok", fail: "FAIL", skip: "skip", ungraded: "?",
	seedsFail:   "failing seeds: %[3]s (%[1]d of %[2]d runs)",
	runsFail:    "%d of %d runs failed",
	skippedRuns: "; %d more were skipped, because they can't change the result",

	safety: "safety", liveness: "liveness", budget: "budget", fault: "fault", engine: "grader",

	property: "Failed check: ",

	warning: "Warning: ", fixFirst: "Fix first: ", runIt: "Run it:", next: "Next:",

	at:     "at %s of virtual time",
	seedAt: "seed %d, at %s of virtual time", onNode: "on %s",
	expected: "Expected", found: "Found",
	events: "Event log", testLine: "Test",
	stack: "Stack", lockHolder: "The goroutine that holds the lock",
	builtAt:     ", built at %s",
	builtNearby: ", built at line %s",
	output:      "Output", evidence: "Also seen",
	unread: "What the analysis could not read (this affects no points)", timeline: "What happened",
	history:       "Client operations that show the failure",
	certain:       "The failure became certain at %s. With %d other network schedules after that, it always happens. After %s, it happens with only %d of them.",
	certainAlways: "The failure was certain from the start: it also happens with %d other network schedules.",
	certainLate:   "The failure was not certain until the end: after %s, it happens with only %d of %d other network schedules.",
	reproduce:     "Reproduce:",
	hint:          "Hint %d", moreHints: "(more: --hints %d)",
	moreLines:      "… lines left out: %d (--verbose shows them)",
	omittedRows:    "… rows left out: %d",
	nothingPrinted: "nothing",

	printedBy:  "Output of %s up to that step",
	sameStep:   "The same mistake also occurs at %s.",
	phaseCause: "%s. Looking for the cause",

	part: "part", tests: "tests", points: "points", total: "total",
	allPassed:        "PASSED",
	someFailed:       "FAILED",
	totalPoints:      "%s of %s points",
	notGraded:        "NOT GRADED",
	notGradedWhy:     "The grader failed. You lose no points.",
	counts:           "%d of %d tests failed (%s)",
	timings:          "build %s, compile %s, run %s",
	cachedRuns:       " (runs that passed before with the same code: %d)",
	stopped:          "stopped after %d of %d tests",
	stoppedWhy:       "The tests so far took a lot of work. Add --all to run the rest and see your points.",
	skippedTests:     "%d left out",
	firstCause:       "%s fails. The full report follows.",
	labOf:            "Lab %s of %s",
	andMore:          "%s and %d more",
	moreDetails:      "More details:",
	variables:        "Your variables",
	ended:            "%s as it was before its last step, because its program has ended",
	interrupted:      "Interrupted after %d of %d tests, so there is no result.",
	interruptedRuns:  "Interrupted after %d of %d runs.",
	interruptedEarly: "Interrupted, so there is no result.",
	detected:         "Detected %s",
	onReference:      "Graded on the reference Raft, not on the submitted one",
	skippedFile:      "Skipped %s: %s",
	absent:           "not part of this year's lab",
	nextSentence:     " %s",
	courseTests:      "Your course's tests: %d of %d. ",
	extraTests:       "Extra tests: %d of %d.",
	extraLine:        "%s: %s.",
	partsDone:        "Done: %s. Next: %s.",

	courseTestsBroken:  "Your course's tests can't run: go test won't build (%s). ",
	failedCourseTests:  "Failed course tests: %s",
	goTestHead:         "go test won't build (costs no points here)",
	moreGoTestProblems: "Run go test to see the other errors.",

	busyLoop: "Busy loop: %s. It runs again and again without waiting, and takes a whole processor core. " +
		"Wait with time.Sleep, a channel or a sync.Cond.",
	undecided:     "The clients' results were not checked in %d runs: too many operations. The first one: %s",
	testAndSeed:   "%s, seed %d",
	postponed:     "%d tests were skipped, because they need code from part 2C or 3C. To run them: grade %s",
	builtWith:     "Built with %s, module %s",
	seedAndHashes: "Seed %d, tests %s, all runs %s",

	budgets: "Limits", budgetName: "what is measured", used: "used", limit: "limit", noBudgets: "no limits were measured",

	listHead: "Lab %s (parts: %d, tests: %d, points: %s)",

	buildUsage:     "Nothing to grade",
	buildRefused:   "Refused: the code breaks a rule of the lab",
	buildCompile:   "Does not build",
	buildSlow:      "Compiling took too long",
	buildToolchain: "Go does not work on this machine",
	buildDetector:  "The race detector does not work here",
	buildInternal:  "The grader failed while building",
	labBroken:      "The lab has an error",
	noTests:        "No tests to run",
	engineFailed:   "The grader failed",
	cancelled:      "Interrupted",
	moreProblems:   "and %d more",
	sameProblem:    "Also at %s",
	engineAdvice:   "This is not your fault, and you lose no points. Try again. If it happens again, report it with your command and this message.",
}

var chinese = messages{
	comma: "，", inParentheses: "（%s）",
	server: "服务器", client: "客户端", possessive: " 的 ",

	phaseCheck:    "读取代码",
	phaseLibrary:  "为 WebAssembly 编译 Go 标准库",
	phaseSelfTest: "检查这个 Go 版本",
	phaseBuild:    "编译你的代码",
	phaseCompile:  "编译成机器码",
	phaseTest:     "测试",
	phaseHunt:     "运行随机场景",
	phaseShrink:   "缩减场景，还剩 %d 个动作",
	libraryNote:   "首次使用这个 Go 版本，需要为 WebAssembly 编译 Go 标准库，大约半分钟，只有这一次。",
	failedSoFar:   "%d 项失败",

	ok: "通过", fail: "失败", skip: "跳过", ungraded: "未评",
	seedsFail:   "失败的种子：%[3]s（%[2]d 次运行中 %[1]d 次失败）",
	runsFail:    "%[2]d 次运行中 %[1]d 次失败",
	skippedRuns: "；其余 %d 次不影响结果，没有运行",

	safety: "安全性", liveness: "活性", budget: "限额", fault: "故障", engine: "评分器",

	property: "未通过的检查：",

	warning: "警告：", fixFirst: "先修复：", runIt: "重现：", next: "下一步：",

	at:     "虚拟时间 %s",
	seedAt: "种子 %d，虚拟时间 %s", onNode: "位于%s",
	expected: "应为", found: "实为",
	events: "事件日志", testLine: "测试所在行", stack: "调用栈", lockHolder: "持有锁的 goroutine",
	builtAt:     "，构造于 %s",
	builtNearby: "，构造于第 %s 行",
	output:      "输出", evidence: "另外看到", unread: "分析时未能读懂的内容（不影响得分）", timeline: "事情经过",
	history:       "能说明问题的客户端操作",
	certain:       "失败在 %s 已成定局：此后换用另外 %d 种网络调度，每次都失败。从 %s 起换用，只有 %d 种失败。",
	certainAlways: "失败从一开始就已成定局：换用另外 %d 种网络调度，每次都失败。",
	certainLate:   "直到最后，失败都未成定局：从 %s 起换用另外 %[3]d 种网络调度，只有 %[2]d 种失败。", reproduce: "重现：",
	hint: "提示 %d", moreHints: "（更多：--hints %d）", moreLines: "…… 省略 %d 行（--verbose 可显示）",
	omittedRows:    "…… 省略 %d 条记录",
	nothingPrinted: "无",

	printedBy:  "%s 到这一步为止的输出",
	sameStep:   "这次运行在 %s 也有这样的步骤。",
	phaseCause: "%s。正在查找原因",

	part: "部分", tests: "测试", points: "得分", total: "合计",
	allPassed:        "通过",
	someFailed:       "未通过",
	totalPoints:      "%s 分（满分 %s）",
	notGraded:        "未能评分",
	notGradedWhy:     "评分器出错，不扣分。",
	counts:           "%[2]d 项测试中 %[1]d 项失败（%[3]s）",
	timings:          "构建 %s，编译成机器码 %s，运行 %s",
	cachedRuns:       "（用同样的代码之前已通过的运行：%d 次）",
	stopped:          "共 %[2]d 项测试，运行 %[1]d 项后停止",
	stoppedWhy:       "到目前为止的测试计算量很大。加上 --all 可以运行其余测试并查看得分。",
	skippedTests:     "略过 %d 项",
	firstCause:       "%s 未通过。完整的报告稍后给出。",
	labOf:            "%[2]s 的实验 %[1]s",
	andMore:          "%s，另有 %d 项",
	moreDetails:      "查看详情：",
	variables:        "你的变量",
	ended:            "%s 的程序已结束，这里显示的是它最后一步之前的值",
	interrupted:      "已中断：共 %[2]d 项测试，完成了 %[1]d 项，没有结果。",
	interruptedRuns:  "已中断：进度为 %d/%d 次运行。",
	interruptedEarly: "已中断，没有结果。",
	detected:         "识别为 %s",
	onReference:      "使用参考 Raft 评分，而不是提交的 Raft",
	skippedFile:      "跳过 %s：%s",
	absent:           "不属于这一年的实验",
	nextSentence:     "%s",
	courseTests:      "课程原有的测试：通过 %d/%d 项。",
	extraTests:       "额外测试：通过 %d/%d 项。",
	extraLine:        "%s：%s。",
	partsDone:        "已完成：%s。下一部分：%s。",

	courseTestsBroken:  "你的课程的测试无法运行：go test 无法编译（%s）。",
	failedCourseTests:  "未通过的课程测试：%s",
	goTestHead:         "go test 无法编译（在这里不扣分）",
	moreGoTestProblems: "其他错误请运行 go test 查看。",

	busyLoop:      "忙循环：%s。它反复运行，从不等待，占满一个处理器核心。请用 time.Sleep、通道或 sync.Cond 等待。",
	undecided:     "有 %d 次运行没有检查客户端得到的结果，因为操作太多。第一次：%s",
	testAndSeed:   "%s，种子 %d",
	postponed:     "跳过了 %d 项测试，因为它们需要 2C 或 3C 部分的代码。要运行它们：grade %s",
	builtWith:     "由 %s 构建，模块 %s",
	seedAndHashes: "种子 %d，测试 %s，全部运行 %s",

	budgets: "限额", budgetName: "度量", used: "实际", limit: "上限", noBudgets: "这些测试不涉及限额",

	listHead: "实验 %s：%d 个部分，%d 项测试，共 %s 分",

	buildUsage:     "没有可评分的内容",
	buildRefused:   "已拒绝：代码违反了实验的规则",
	buildCompile:   "无法构建",
	buildSlow:      "编译超时",
	buildToolchain: "这台机器上的 Go 无法使用",
	buildDetector:  "竞争检测器在这里无法使用",
	buildInternal:  "评分器在构建时出错",
	labBroken:      "实验文件有错误",
	noTests:        "没有可运行的测试",
	engineFailed:   "评分器出错",
	cancelled:      "已中断",
	moreProblems:   "还有 %d 处",
	sameProblem:    "同样的错误还在：%s",
	engineAdvice:   "这不是你的问题，也不会扣分。请重试；如果再次出现，请把命令和这条信息一起报告给我们。",
}

func messagesIn(lang string) *messages {
	if lang == "zh" {
		return &chinese
	}
	return &english
}
