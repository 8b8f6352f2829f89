package timeline

// This file contains the hints that Explain chooses based on the events of a run. A variable that holds a list of
// texts replaces the general hints for the violated property. A variable that holds a single text is shown before the
// general hints.

import (
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
)

var (
	adviceUsedVariable = i18n.New("labgob decoded into a variable that already held a value, such as the reply of "+
		"an earlier call. Fields that are false, 0 or \"\" are not sent, so they keep the old value. Use a new "+
		"variable each time, then look at the failure again.",
		"labgob 解码到了一个已有值的变量，例如上一次调用用过的回复变量。值为 false、0 或 \"\" 的字段不会被发送，所以旧值会保留下来。请每次都使用新的变量，再看是否仍然失败。")

	adviceOnePeer = []i18n.Text{
		i18n.New("Every peer must get its own call. Here several goroutines call the same peer.",
			"每个节点都应收到发给自己的调用。这里却有好几个 goroutine 在调用同一个节点。"),
		i18n.New("Before Go 1.22, all iterations of a loop share one loop variable. A goroutine that starts later "+
			"sees its last value. The go line in go.mod decides which rule applies.",
			"在 Go 1.22 之前，循环的各次迭代共用同一个循环变量，较晚启动的 goroutine 看到的是它最后的值。适用哪条规则由 go.mod 里的 go 版本决定。"),
		i18n.New("Pass the loop variable to the goroutine as an argument, or copy it inside the loop: peer := peer.",
			"把循环变量作为参数传给 goroutine，或者在循环体内复制一份：peer := peer。"),
	}
	adviceIgnoredReply = []i18n.Text{
		i18n.New("The leader replies, but the client asks again. Either the reply reports an error each time, or "+
			"the client doesn't accept a good reply.",
			"领导者已经回复，客户端却继续重试。要么每次回复都在报告错误，要么客户端不接受正确的回复。"),
		i18n.New("Compare the reply above with the condition under which your client returns.",
			"把上面的回复与客户端返回的条件对照一下。"),
	}
	hintRoundTrips = i18n.New(
		"An operation needs one round trip from the client to the leader and one from the leader to a "+
			"majority. Everything else is waiting.",
		"一次操作只需要客户端与领导者之间、领导者与多数派之间各一个来回。除此之外都是等待。")
	hintSleeps = i18n.New(
		"Look for a time.Sleep in a loop that waits for a result, and for a goroutine that only acts "+
			"when a timer fires.",
		"检查等待结果的循环里是否有 time.Sleep，以及是否有只在计时器触发时才工作的 goroutine。")
	adviceLateSend = []i18n.Text{
		i18n.New("Start adds the command to the leader's log, but the followers get it only when a timer fires, "+
			"such as the one for heartbeats.",
			"Start 把命令写进了领导者的日志，但要等到某个计时器（例如心跳计时器）触发，跟随者才会收到它。"),
		i18n.New("A leader need not wait for the next heartbeat. It can send AppendEntries as soon as there is a "+
			"new entry.",
			"领导者不必等待下一次心跳：有了新的日志条目，就可以立即发送 AppendEntries。"),
		i18n.New("Let Start wake the goroutine that sends AppendEntries, for example with a sync.Cond or a channel.",
			"让 Start 唤醒发送 AppendEntries 的 goroutine，例如通过 sync.Cond 或 channel。"),
	}
	adviceRetries = []i18n.Text{
		i18n.New("Don't repeat a failed call in a loop. The next heartbeat repeats it anyway. If each heartbeat starts "+
			"such a loop, they pile up while a peer can't be reached.",
			"不要在循环里重试失败的调用，下一次心跳本来就会重发。如果每次心跳都启动一个这样的循环，对方不可达时它们就会越积越多。"),
	}
	adviceNilMap = []i18n.Text{
		i18n.New("A server begins with a new struct, also after a restart. The function that creates it must make "+
			"each of its maps, and restoring saved state must not leave one nil.",
			"服务器从一个全新的结构体开始，重启后也一样。创建它的函数必须初始化其中的每个 map，恢复已保存的状态时也不能留下 nil。"),
	}
)

// adviceLowerCase returns the hint about fields such as "Op.key".
func adviceLowerCase(fields []string) i18n.Text {
	return i18n.Sprintf("labgob doesn't send or save fields whose names begin with a lower-case letter: %s. "+
		"The other side finds them empty. Fix this first.",
		"labgob 不会发送或保存以小写字母开头的字段：%s。另一方看到的是零值。请先改正这一点。", strings.Join(fields, ", "))
}
