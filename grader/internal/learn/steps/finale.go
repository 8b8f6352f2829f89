package steps

// This file has the words of the finale, which follows the last exam. The terminal and the website both show them, and
// add only their own commands and buttons.

import "github.com/raftlab/raftlab/internal/i18n"

// A Finale is the finale's text in one language.
//
// The finale congratulates at once, and meanwhile runs the Raft lab on the exercises' code. That code may be untested,
// because an exam's rewrite tests only a copy.
type Finale struct {
	Built   string `json:"built"`   // the heading, unless the tests have failed
	Failing string `json:"failing"` // the heading after they have failed

	Testing  string `json:"testing"`
	Passed   string `json:"passed"`
	Unproven string `json:"unproven"` // the warning if the tests fail, or if the learner takes the code before they end

	// These are the next things to do, in the order in which they are shown.
	Run      Offer `json:"run"`
	KeyValue Offer `json:"keyValue"`
	Again    Offer `json:"again"`
	Course   Offer `json:"course"`

	RunCommand string `json:"runCommand"` // starts the cluster in the learner's folder
	Unpack     string `json:"unpack"`     // how to use the zip for a Course; "%s" stands for the names of its files
}

// An Offer describes one thing that the learner can do with the finished Raft.
type Offer struct {
	Title string `json:"title"`
	Text  string `json:"text"` // Markdown with code spans
}

// FinaleIn returns the finale's text in the language lang.
func FinaleIn(lang string) Finale {
	tr := func(en, zh string) string { return i18n.New(en, zh).In(lang) }
	return Finale{
		Built:   tr("You have built Raft", "你实现了 Raft"),
		Failing: tr("Your Raft doesn't pass yet", "你的 Raft 还没有通过测试"),

		Testing: tr("The lab's tests are running on your code.", "正在用实验的测试检验你的代码。"),
		Passed:  tr("Your code passes all of the lab's tests.", "你的代码通过了实验的全部测试。"),
		Unproven: tr("The code of your steps hasn't passed all of the lab's tests, so it may have mistakes.",
			"你在各步里写的代码还没有通过实验的全部测试，所以可能有错误。"),

		Run: Offer{
			Title: tr("Run it for real", "让它真正跑起来"),
			Text: tr("Start your Raft as three processes. Type a line, and all three apply it. "+
				"Then cut the leader off (`cut 1` for S1), and write to it: `@1 hello` hangs. "+
				"Wait for a new leader, and type another line: that one is committed. "+
				"`status` shows two leaders. After `heal`, hello is lost.",
				"把你的 Raft 启动为三个进程。输入一行字，三个进程都会应用它。然后隔离领导者（如果是 S1，就输入 `cut 1`），再向它写入："+
					"`@1 hello` 会一直等待。等新的领导者出现后再输入一行，这一行会被提交。"+
					"`status` 会显示两个领导者。输入 `heal` 之后，hello 就丢失了。"),
		},
		KeyValue: Offer{
			Title: tr("Build a database on it", "用它搭一个数据库"),
			Text: tr("The next lab turns your Raft into a key/value store that survives the same failures. "+
				"Your code comes along.",
				"下一个实验把你的 Raft 变成一个同样不怕故障的键值存储。你的代码会一起带过去。"),
		},
		Again: Offer{
			Title: tr("Write it again, on your own", "自己从头再写一遍"),
			Text: tr("The Raft lab has the same tests, and starts from an empty skeleton.",
				"Raft 实验的测试还是这些，但从空的代码骨架开始。"),
		},
		Course: Offer{
			Title: tr("Take it to MIT's course", "带到 MIT 的课程里"),
			Text: tr("A course may forbid handing in code from a tutorial, and we wrote most of this code. "+
				"Ask your instructor first.",
				"课程可能禁止提交来自教程的代码，而这份代码大部分是我们写的。请先问问你的老师。"),
		},

		RunCommand: "go run .",
		Unpack: tr("Unpack the zip at the top of your checkout, where it writes %s. It overwrites files with these "+
			"names, so use a fresh checkout, or commit your work first. It needs Go 1.27 or newer.",
			"请把 zip 解压到课程仓库的根目录，它会写入 %s。同名文件会被覆盖，所以请使用新克隆的仓库，或者先提交你的改动。"+
				"需要 Go 1.27 或更新的版本。"),
	}
}
