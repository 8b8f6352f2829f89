package check

import (
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// This file explains why a student's program was stopped by the sandbox or by the kit, the lab framework that is
// compiled into the program. Both report only a short code and some values, encoded with wire.Cause.

// causes maps each code for why a program was stopped to a message. The message is a format string for the values that
// wire.Cause encoded together with the code.
var causes = map[string]i18n.Text{
	// The program misused the kit, or corrupted its memory. These texts follow "server 1 was stopped: ".
	"no-method": i18n.New(
		"there is no RPC method %q, only %s. A handler is an exported method with two parameters, the second a "+
			"pointer, and no results",
		"没有 RPC 方法 %q，只有 %s。处理函数是导出的方法，有两个参数，第二个是指针，没有返回值"),
	"encode-args":  i18n.New("%s: the arguments can't be encoded: %s", "%s：参数无法编码：%s"),
	"decode-args":  i18n.New("%s: the arguments can't be decoded into %s: %s", "%s：参数无法解码为 %s：%s"),
	"encode-reply": i18n.New("%s: the reply can't be encoded: %s", "%s：回复无法编码：%s"),
	"decode-reply": i18n.New(
		"%s: the reply can't be decoded into the variable passed to Call: %s",
		"%s：回复无法解码到传给 Call 的变量：%s"),
	"nil-result": i18n.New("%s returned nil", "%s 返回了 nil"),
	"nil-raft": i18n.New(
		"the server's Raft is nil: keep what raft.Make returns",
		"服务器的 Raft 是 nil：请保留 raft.Make 的返回值"),
	"no-field": i18n.New(
		"%s has no field of type %s, where the tests look for the server's Raft",
		"%s 没有类型为 %s 的字段，而测试从那里找到服务器的 Raft"),
	"no-package": i18n.New("this year's lab has no package %s", "这一年的实验没有 package %s"),
	"wrong-request": i18n.New(
		"DoOp got a %s, but it must get the value that was passed to Submit",
		"DoOp 收到 %s，但它应收到传给 Submit 的值"),
	"wrong-result": i18n.New(
		"Submit returned OK with a %s, but it must return what DoOp returned for this request",
		"Submit 返回 OK 和 %s，但它应返回 DoOp 对该请求的返回值"),
	"wrong-snapshot": i18n.New(
		"Restore got %s bytes that Snapshot never returned: pass the Snapshot of the ApplyMsg",
		"Restore 收到的 %s 字节不是 Snapshot 返回的：请传入 ApplyMsg 的 Snapshot"),
	"wrong-peer":  i18n.New("a message was sent to server %s, but there are only %s servers", "消息发给了服务器 %s，而服务器共 %s 台"),
	"kit-changed": i18n.New("the program changed the lab's framework: %s", "程序改动了实验框架：%s"),
	"memory-changed": i18n.New(
		"its memory was corrupted. Copying a time.Timer by value can do that, and so can package unsafe",
		"它的内存已被破坏。按值复制 time.Timer 或使用 unsafe 包都可能造成这种结果"),

	// The program exceeded a limit on time or output. These texts are complete sentences.
	"slow-make": i18n.New(
		"Make has not returned after %s. It must return quickly, so run long work in a goroutine",
		"Make 在 %s 后仍未返回。它必须很快返回，耗时的工作请放到 goroutine 里"),
	"long-step":    i18n.New("One step took more than %s", "一步用时超过 %s"),
	"runtime-loop": i18n.New("It was stopped inside Go's runtime", "它是在 Go 运行时内部被终止的"),
	"handed-over": i18n.New(
		"In one step it passed %s MiB to its disk, the network and its output",
		"它在一步中向磁盘、网络和输出写入了 %s MiB"),
	"output": i18n.New("The limit is %s MiB", "上限为 %s MiB"),
}

// causeOf turns a line that wire.Cause encoded into a message about why the program was stopped. It returns false if
// the line is malformed or has an unknown code. The line is untrusted, because a student's program can forge it.
func causeOf(line string) (i18n.Text, bool) {
	code, values, ok := wire.ParseCause(line)
	text, known := causes[code]
	if !ok || !known {
		return i18n.Text{}, false
	}

	if code == "wrong-snapshot" && len(values) == 1 && values[0] == "0" {
		return i18n.New("Restore was called although there is no snapshot. Call it only if ReadSnapshot returns data",
			"没有快照，却调用了 Restore。只有 ReadSnapshot 返回了数据时才能调用它"), true
	}

	if code == "no-method" && len(values) == 2 && values[1] == "" {
		return i18n.Sprintf(
			"there is no RPC method %q, because the server has no handlers. A handler is an exported method in the "+
				"student's code with two parameters, the second a pointer, and no results",
			"没有 RPC 方法 %q，因为服务器没有任何处理函数。处理函数是学生代码中导出的方法，有两个参数，第二个是指针，没有返回值",
			values[0]), true
	}

	args := make([]any, len(values))
	for i, v := range values {
		args[i] = v
	}
	return i18n.Sprintf(text.En, text.Zh, args...), true
}
