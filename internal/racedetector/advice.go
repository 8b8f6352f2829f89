package racedetector

// This file contains the texts of a race report: the title, a sentence about each access, and advice on the fix.

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/courseyear"
	"github.com/raftlab/raftlab/internal/shell"
)

// Title returns a heading for the race.
func (r Race) Title() i18n.Text {
	if r.Variable == "" {
		return i18n.New("Data race", "数据竞争")
	}
	return i18n.Sprintf("Data race on %s", "%s 上的数据竞争", r.Variable)
}

// Command returns the command that repeats the race.
func (r Race) Command() string {
	if r.Seed == 1 { // the default
		return "grade race " + shell.Quote(r.Test)
	}
	return fmt.Sprintf("grade race %s --seed %d", shell.Quote(r.Test), r.Seed)
}

// FullAdvice returns the suggested fix. It adds the source lines that pass the variable to a message or a goroutine
// (r.Shared), if any are known.
func (r Race) FullAdvice() i18n.Text {
	var places []string
	for _, p := range r.Shared {
		places = append(places, p.String())
	}
	if places == nil {
		return r.Advice
	}
	return i18n.Sprintf("%v See %s.", "%v请看 %s。", r.Advice, strings.Join(places, ", "))
}

// Where returns the access's "file:line", or "near file:line" if the exact line is unknown.
func (a Access) Where() i18n.Text {
	if a.Near {
		return i18n.Sprintf("near %s", "%s 附近", a.At.String())
	}
	return i18n.Verbatim(a.At.String())
}

// outermostFunction returns the unqualified name of the outermost function in a.Stack, such as "RequestVote".
func (a Access) outermostFunction() string {
	name := a.Stack[len(a.Stack)-1].Func
	return name[strings.LastIndex(name, ".")+1:]
}

// formatSentence returns the text for a.What, which names the goroutine, the kind of access and the held locks.
func (a Access) formatSentence() i18n.Text {
	if a.encodesReply {
		return i18n.Sprintf("The reply of %s is encoded after the handler has returned, without a lock.",
			"%s 的回复在处理函数返回之后才编码，这时没有持有锁。", a.outermostFunction())
	}

	who := i18n.Sprintf("A call to %s", "对 %s 的调用", a.outermostFunction())
	switch {
	case a.Entry == EntryRPC:
		who = i18n.Sprintf("The RPC handler %s", "RPC 处理函数 %s ", a.outermostFunction())
	case a.Started != nil && a.Entry == EntryTimer:
		who = i18n.Sprintf("The timer set at %s", "在 %s 设置的计时器", a.Started.String())
	case a.Started != nil:
		who = i18n.Sprintf("The goroutine started at %s", "在 %s 启动的 goroutine ", a.Started.String())
	}

	does := i18n.New("reads it", "读取它")
	switch {
	case a.onChannel && a.Write:
		does = i18n.New("closes it", "关闭它")
	case a.onChannel:
		does = i18n.New("sends on it", "向它发送")
	case a.Write:
		does = i18n.New("writes it", "写入它")
	}
	if a.In != "" {
		does = i18n.Sprintf("%v in %s", "通过 %[2]s %[1]v", does, a.In)
	}

	if a.Locks == nil {
		return i18n.Sprintf("%v %v without a lock.", "%v%v，没有持有锁。", who, does)
	}
	var names []string
	for _, l := range a.Locks {
		if l.Reading {
			l.Name += " (RLock)"
		}
		names = append(names, l.Name)
	}
	return i18n.Sprintf("%v %v while holding %s.", "%v%v，持有 %s。", who, does, strings.Join(names, ", "))
}

// inMake reports whether the access happens in a constructor, such as Make or MakeClerk.
func (a Access) inMake() bool { return a.Entry == EntryMake || a.Entry == EntryMaker }

// inRaft reports whether package raft makes the access, directly or through another package.
func (a Access) inRaft() bool {
	return slices.ContainsFunc(a.Stack, func(p Place) bool {
		return courseyear.IsFolderOf(path.Base(path.Dir(p.File)), "raft")
	})
}

// encodesForRaft reports whether Raft reads the memory in order to save or send it.
func (a Access) encodesForRaft() bool {
	return !a.Write && (a.InCall() || a.In == inCodec) && a.inRaft()
}

// fixRank helps to decide which of a race's two accesses to blame. The one with the lower rank more likely needs the
// fix.
func (a Access) fixRank() int {
	switch unlocked := a.Locks == nil; {
	case unlocked && (a.InCall() || a.encodesReply || a.inMake()):
		return 0
	case unlocked && a.Write:
		return 1
	case unlocked:
		return 2
	case a.Write:
		return 3
	}
	return 4
}

// advise puts the access that more likely needs a fix first in r.Accesses, and sets r.Advice. `element` is true if the
// race is on an element of a slice or a map.
func (r *Race) advise(element bool) {
	// No lock helps here, and Raft can't copy a command whose type it doesn't know. So the service has to change.
	for i, a := range r.Accesses {
		if other := r.Accesses[1-i]; a.Write && !a.inRaft() && other.encodesForRaft() {
			r.Accesses = [2]Access{a, other}
			r.Advice = i18n.New(
				"Your service shares this memory with Raft, so copy it before you store or change it. A map, a slice or a pointer in a command still belongs to Raft's log after the command is applied.",
				"你的服务与 Raft 共用这块内存，请先复制，再保存或修改。命令被应用之后，其中的 map、切片或指针仍然属于 Raft 的日志。")
			return
		}
	}

	slices.SortStableFunc(r.Accesses[:], func(a, b Access) int {
		return cmp.Or(cmp.Compare(a.fixRank(), b.fixRank()), a.At.Compare(b.At))
	})
	r.Advice = adviceFor(r.Accesses[0], r.Accesses[1], element)
}

// adviceFor returns advice on a race between two accesses. The first access, a, is the one that should change.
func adviceFor(a, other Access, element bool) i18n.Text {
	sends := a.InCall() || a.encodesReply
	switch {
	case a.onChannel && a.Write && other.Write:
		return i18n.New("Close the channel in only one place. Closing it a second time panics.",
			"请只在一处关闭这个 channel。再次关闭会引发 panic。")
	case a.onChannel:
		// We can't advise leaving the channel open, because the labs of 2025 require closing applyCh.
		return i18n.New(
			"Close the channel only after all sends have ended, for example in the only goroutine that sends. A send on a closed channel panics.",
			"请等所有发送都结束之后再关闭 channel，例如由唯一负责发送的 goroutine 来关闭。向已关闭的 channel 发送会引发 panic。")
	case a.InCall() && a.Write:
		return i18n.New("Give each call a new reply, and read it only after that Call has returned.",
			"请为每次调用使用新的 reply，并且等这次 Call 返回之后再读取它。")
	case sends && element:
		return i18n.New(
			"Copy the entries while you hold the lock, and send the copy. A slice or a map in a message shares its memory with the original.",
			"请在持有锁时复制这些条目，然后发送副本。消息里的切片或 map 与原来的变量共用内存。")
	case sends:
		return i18n.New("Give each message its own struct, and don't change it once it is being sent.",
			"请为每条消息使用单独的结构体，开始发送之后就不要再修改它。")
	case a.inMake() && a.Locks == nil:
		return i18n.Sprintf("Start your goroutines at the end of %s, after everything is set up.",
			"请在 %s 的末尾、一切都初始化之后再启动 goroutine。", a.outermostFunction())
	case other.Locks == nil:
		return i18n.New("Hold the same lock in both places, or give each goroutine its own copy.",
			"请在两处持有同一把锁，或者让每个 goroutine 使用自己的副本。")
	case a.Locks == nil && a.Write:
		return i18n.Sprintf("Take %s before you write it.", "请先锁住 %s，再写入它。", other.Locks[0].Name)
	case a.Locks == nil && element:
		return i18n.Sprintf("Take %s before you read it, or copy the elements while you hold the lock. Assigning a slice or a map copies none.",
			"请先锁住 %s 再读取它，或者在持有锁时复制其中的元素。对切片或 map 赋值并不会复制元素。", other.Locks[0].Name)
	case a.Locks == nil:
		return i18n.Sprintf("Take %s before you read it, or use a copy that you made while holding the lock.",
			"请先锁住 %s 再读取它，或者使用持有锁时复制的副本。", other.Locks[0].Name)
	case slices.ContainsFunc(a.Locks, func(l Lock) bool { return l.Reading && slices.Contains(other.Locks, l) }):
		return i18n.New("Use Lock where you write it. Several goroutines can hold RLock at the same time.",
			"写入时请使用 Lock。多个 goroutine 可以同时持有 RLock。")
	}
	return i18n.New("Hold the same lock in both places. Different locks don't exclude each other.",
		"请在两处持有同一把锁。不同的锁之间不会互斥。")
}
