package export

import "fmt"

// messages holds the texts of this package in one language. For a format string, the comment lists its arguments after
// "args:".
type messages struct {
	comma string // separates the items of a list

	graded, notGraded, notGradedWhy, notBuilt string

	feedback                    string
	feedbackFor                 string // args: student ID
	points                      string // args: final points, maximum points
	someHidden                  string // args: passed visible tests, all visible tests, result of describeHidden
	part, tests, pointsHead, ok string
	extraHead                   string
	others, failure             string
	oneHidden                   string
	hidden                      string // args: number of hidden tests
	hiddenInScore               string // args: result of describeHidden
	hiddenTest                  string // args: the test's position among the hidden tests
	allPassed                   string // args: number of tests, points, maximum points
	someFailed                  string // args: failed tests, total tests, points, maximum points
	repeat                      string
	students                    string // args: number of submissions
	student, verdict            string
	result                      string
	tooLong                     string
	annotationsMore             string // args: number of omitted annotations
}

var english = messages{
	comma: ", ",

	graded: "graded", notGraded: "not graded", notBuilt: "does not build",
	notGradedWhy: "The grader failed, not the submission. No points are lost. Grade again. If it happens again, tell your instructor.",

	feedback: "Feedback", feedbackFor: "Feedback for %s", points: "%s / %s points",
	part: "Part", tests: "Tests", pointsHead: "Points", ok: "ok",
	others: "Other failures", failure: "Failure",
	extraHead:     "Advice from extra tests (costs no points)",
	hidden:        "%d tests are hidden until the deadline.",
	oneHidden:     "1 test is hidden until the deadline.",
	hiddenInScore: "%s The table covers only the visible tests. The score at the top also includes the hidden tests.",
	hiddenTest:    "hidden test %d",
	someHidden:    "%d of %d visible tests passed. %s",
	allPassed:     "All %d tests passed: %s of %s points",
	someFailed:    "%d of %d tests failed: %s of %s points",
	repeat:        "Details for repeating this result",
	students:      "%d submissions", student: "Student", verdict: "Verdict", result: "Result",
	tooLong:         "The rest is left out, because GitHub accepts only 1 MiB. The results folder has everything.",
	annotationsMore: "%d more. See the log or the job's summary.",
}

var chinese = messages{
	comma: "，",

	graded: "已评分", notGraded: "未评分", notBuilt: "无法编译",
	notGradedWhy: "评分器出错，不是提交的问题，不扣分。请重新评分；如果再次出现，请告诉教师。",

	feedback: "评分反馈", feedbackFor: "%s 的评分反馈", points: "%s / %s 分",
	part: "部分", tests: "测试", pointsHead: "分数", ok: "通过",
	others: "其他失败", failure: "失败",
	extraHead:     "来自额外测试的建议（不扣分）",
	hidden:        "有 %d 项测试在截止时间之后才显示。",
	oneHidden:     "有 1 项测试在截止时间之后才显示。",
	hiddenInScore: "%s上表只统计可见的测试，开头的总分还包含隐藏的测试。",
	hiddenTest:    "隐藏的测试 %d",
	someHidden:    "%[2]d 项可见的测试中通过了 %[1]d 项。%[3]s",
	allPassed:     "%d 项测试全部通过：%s 分，满分 %s",
	someFailed:    "%[2]d 项测试中 %[1]d 项失败：%[3]s 分，满分 %[4]s",
	repeat:        "用于重现这个结果的信息",
	students:      "%d 份提交", student: "学生", verdict: "结果", result: "说明",
	tooLong:         "其余内容从略，因为 GitHub 最多接受 1 MiB。完整内容在结果文件夹里。",
	annotationsMore: "还有 %d 项，见日志或任务摘要。",
}

// describeHidden returns a sentence that says that n tests are hidden.
func (m *messages) describeHidden(n int) string {
	if n == 1 {
		return m.oneHidden
	}
	return fmt.Sprintf(m.hidden, n)
}

func messagesIn(lang string) *messages {
	if lang == "zh" {
		return &chinese
	}
	return &english
}
