package diagnosis

import (
	"cmp"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/protocol/observer"
)

// TitleOf returns the title of the named rule's mistake. Rules that detect the same mistake have the same id. The id is
// "" if the rule is unknown, or only shows where the program failed.
func TitleOf(rule string) (id string, title i18n.Text) {
	if rule == string(observer.WrongCommit) {
		// It is part of leaderCommit, but only a request is known. Make, for example, may have set the commit index.
		return rule, i18n.New("An entry is announced as committed too early", "过早宣布条目已经提交")
	}

	r := ruleNamed(rule)
	if r.title.en == "" {
		return "", i18n.Text{}
	}
	return cmp.Or(r.title.id, r.name), i18n.Text{En: r.title.en, Zh: r.title.zh}
}

// HintOfRule returns the hint that fits every cause of the named rule. It may be empty.
func HintOfRule(rule string) i18n.Text { return ruleNamed(rule).hint }

// A title names a rule's mistake, in English and in Chinese.
type title struct {
	id     string // identifies a title that several rules share; otherwise it is "", and the rule's name does that
	en, zh string
}

// Rules share a title if they detect violations of the same requirement.
var (
	titleTermLost = title{
		id: "term-lost", en: "The term isn't saved in time, or isn't restored", zh: "任期没有及时持久化，或没有恢复",
	}
	titleOldReply = title{
		id: "old-reply", en: "A reply from an earlier term is counted", zh: "计入了旧任期的回复",
	}
	titleVoteLost = title{
		id: "vote-lost", en: "The vote isn't saved in time, or isn't restored", zh: "投票没有及时持久化，或没有恢复",
	}
	titleSecondVote = title{
		id: "second-vote", en: "A server can vote twice in one term", zh: "服务器可能在一个任期内投票两次",
	}
	titleNotElected = title{
		id: "not-elected", en: "A server acts as leader in a term that it didn't win", zh: "服务器在没有当选的任期里充当领导者",
	}
	titleLeaderStands = title{
		id: "leader-stands", en: "A leader gives up its role without a reason", zh: "领导者无故放弃了领导权",
	}
	titleEntryLost = title{
		id: "entry-lost", en: "The log isn't saved in time, or isn't restored", zh: "日志没有及时持久化，或没有恢复",
	}
	titleWrongEntry = title{
		id: "wrong-entry", en: "A server stores the wrong log entries", zh: "服务器存入了错误的日志条目",
	}
	titleUncommitted = title{
		id: "uncommitted", en: "An entry is applied before it is safely committed", zh: "条目在安全提交之前就被应用",
	}
	titleWrongSnapshot = title{
		id: "wrong-snapshot", en: "A snapshot doesn't match its index", zh: "快照与它的索引不符",
	}
	titleLockKept = title{
		id: "lock-kept", en: "A lock isn't released", zh: "没有释放锁",
	}
	titleNoReply = title{
		id: "no-reply", en: "A clerk gives up instead of retrying", zh: "clerk 没有重试就放弃了",
	}
	titleNotStarted = title{
		id: "not-started", en: "A server replies without waiting for Raft", zh: "服务器没有等待 Raft 就回复",
	}
	titleValuesDiffer = title{
		id: "values-differ", en: "Replicas make different changes to their state", zh: "各副本对状态的修改不一致",
	}
	titleWrongRestore = title{
		id: "wrong-restore", en: "The service's state isn't restored from the snapshot", zh: "没有从快照正确恢复服务的状态",
	}
	titleNumberGoesBack = title{
		id: "number-goes-back", en: "A newer configuration number is replaced by an older one", zh: "较新的配置编号被较旧的覆盖了",
	}
)
