package instructor

// This file contains the command-line side of grading on several machines. "grade batch --queue" sends submissions to
// a work queue on a NATS server, and processes started with "grade batch worker" grade them.

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/batch/queue"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/internal/i18n"
)

// queueFlags holds the flags for connecting to the queue.
type queueFlags struct {
	url, creds, ca, cert, key string
	patience                  time.Duration
}

func (c *Commands) addQueueFlags(cmd *cobra.Command, f *queueFlags) {
	fl := cmd.Flags()
	fl.StringVar(&f.url, "queue", "", c.Tr("connect to the queue at `URL`: nats://HOST:PORT, tls://HOST:PORT, or env:NAME to read the URL from a variable",
		"连接 `URL` 处的队列：nats://HOST:PORT、tls://HOST:PORT，或用 env:NAME 从环境变量读取"))
	fl.StringVar(&f.creds, "queue-creds", "", c.Tr("read the queue's credentials from `FILE` (.creds)",
		"从 `FILE` 读取队列的凭据（.creds）"))
	fl.StringVar(&f.ca, "queue-ca", "", c.Tr("trust the certificate authorities in `FILE`",
		"信任 `FILE` 中的证书颁发机构"))
	fl.StringVar(&f.cert, "queue-cert", "", c.Tr("authenticate with the client certificate in `FILE`",
		"用 `FILE` 中的客户端证书表明身份"))
	fl.StringVar(&f.key, "queue-key", "", c.Tr("read the certificate's private key from `FILE`",
		"从 `FILE` 读取证书的私钥"))
	fl.DurationVar(&f.patience, "patience", queue.DefaultPatience,
		c.Tr("give up if the queue is unreachable, or a batch has no workers, for `TIME` (default 10m)",
			"队列（对批次来说还有 worker）`TIME` 没有应答就放弃（默认 10m）"))
	session.HideDefaults(cmd, "patience")
}

// queueOptions validates the flags and converts them to options. The queue reports its events to onEvent.
func (c *Commands) queueOptions(f *queueFlags, onEvent func(queue.Event)) (queue.Options, error) {
	url := f.url
	if name, ok := strings.CutPrefix(url, "env:"); ok {
		url = strings.TrimSpace(os.Getenv(name))
		if url == "" {
			return queue.Options{}, i18n.Errorf("--queue: the environment variable %s is empty",
				"--queue：环境变量 %s 是空的", name)
		}
	}

	switch _, err := queue.Address(url); {
	case err != nil:
		return queue.Options{}, i18n.Errorf("--queue: %v", "--queue 的值无效：%v", err)
	case (f.cert == "") != (f.key == ""):
		return queue.Options{}, i18n.Errorf("--queue-cert and --queue-key must be used together",
			"--queue-cert 和 --queue-key 必须同时给出")
	case f.patience < time.Second:
		return queue.Options{}, errBadDuration("--patience", time.Second, f.patience)
	}

	return queue.Options{
		URL: url, Creds: f.creds, CA: f.ca, Cert: f.cert, Key: f.key,
		Patience: f.patience, Tell: onEvent,
	}, nil
}

// queueSender returns the sender for the queue that the flags of grade batch name, or nil if they name none.
func (c *Commands) queueSender(f *batchFlags, progress *batchProgress) (*queue.Sender, error) {
	if f.queue.url == "" {
		return nil, nil
	}
	if f.workers != 0 {
		return nil, i18n.Errorf("%s can't be combined with --queue, because the queue workers do the grading",
			"%s 不能与 --queue 一起使用，因为由 worker 评分", "--workers")
	}
	onEvent := func(e queue.Event) { progress.printLine(c.formatQueueEvent(e, f.queue.patience)) }
	options, err := c.queueOptions(&f.queue, onEvent)
	if err != nil {
		return nil, err
	}
	return &queue.Sender{Options: options}, nil
}

// erase implements --erase. If sender is not nil, it also erases the student's data from the queue.
func (c *Commands) erase(ctx context.Context, r *resultsFolder, student string, sender *queue.Sender) error {
	askWith := func(note i18n.Text) func(i18n.Text) bool {
		return func(warning i18n.Text) bool { return c.askYes(warning.Add(note)) }
	}
	if sender == nil {
		return r.store.Erase(student, r.lab, askWith(i18n.New(
			" If you graded with a queue, the student's code and results stay on its server for 30 days. To erase them too, answer no and add --queue.",
			"如果评分时用过队列，该学生的代码和结果会在队列的服务器上保留 30 天。要一并抹除，请回答 no，然后加上 --queue。")))
	}

	ask := askWith(i18n.New(" The student's code and results are also erased from the queue's server.",
		"该学生的代码和结果也会从队列的服务器上抹除。"))
	return r.store.EraseEverywhere(student, r.lab, ask, func(submissions []string) error {
		return c.eraseFromQueue(ctx, sender, submissions)
	})
}

// eraseFromQueue deletes the submissions with the given hashes, and their results, from the queue's server.
func (c *Commands) eraseFromQueue(ctx context.Context, sender *queue.Sender, submissions []string) error {
	removed, err := sender.Erase(ctx, submissions)
	if err != nil {
		c.Note("The results folder is unchanged. Run the command again when the queue works.\n",
			"结果文件夹没有改变。队列恢复后，请再运行这条命令。\n")
		return c.queueError(err)
	}
	c.Note("Objects removed from the queue's server (code, jobs and results): %d\n",
		"已从队列的服务器上删除的对象（代码、任务和结果）：%d\n", removed)
	return nil
}

// formatQueueEvent formats an event as a line, or returns "" if there is nothing to print.
func (c *Commands) formatQueueEvent(e queue.Event, patience time.Duration) string {
	outcome := verdict.Verdict(e.Verdict).Text().In(c.Lang)
	var line string
	switch e.Kind {
	case queue.Connected:
		line = c.Tr("connected to %s", "已连接 %s", e.Server)
	case queue.Lost:
		line = c.Tr("%s does not answer (%v). Retrying for up to %v",
			"%s 没有应答（%v），最多重试 %v", e.Server, e.Err, patience)
		if full, ok := errors.AsType[*queue.Error](e.Err); ok {
			line = c.Tr("%s Retrying for up to %v", "%s最多重试 %v", c.oneLine(full), patience)
		}
	case queue.Damaged:
		line = c.Tr("the queue contains unreadable data, which is sent again: %v",
			"队列里有无法读取的数据，将重新发送：%v", e.Err)
	case queue.Crew:
		switch {
		case e.Workers == 0:
			line = c.Tr("no workers yet. Start some: grade batch worker --queue URL",
				"还没有 worker。请启动：grade batch worker --queue URL")
		case e.Others > 0:
			line = c.Tr("workers: %d, but %d of them are %s and can't do this work",
				"worker：%d 个，但其中 %d 个是 %s，不能做这里的工作", e.Workers, e.Others, e.Other)
		default:
			line = c.Tr("workers: %d", "worker：%d 个", e.Workers)
		}
	case queue.Took:
		line = c.Tr("%.12s: started", "%.12s：开始", e.Key)
		if e.Tries > 1 {
			line = c.Tr("%.12s: started (attempt %d, because a worker failed or was lost)",
				"%.12s：开始（第 %d 次，因为有 worker 失败或丢失）", e.Key, e.Tries)
		}
	case queue.Finished:
		line = c.Tr("%.12s: %s", "%.12s：%s", e.Key, outcome)
		if e.Err != nil {
			line = c.Tr("%.12s: left to another worker: %s", "%.12s：留给别的 worker：%s", e.Key, c.oneLine(e.Err))
		}
	default: // a notice about a worker
		if e.Err != nil {
			line = c.oneLine(e.Err)
		}
	}
	return session.Printable(line)
}

// oneLine returns an error's message in the user's language, without line breaks.
func (c *Commands) oneLine(err error) string {
	return strings.ReplaceAll(i18n.Message(err).In(c.Lang), "\n", " ")
}

// queueError explains why the queue can't be used, and returns the error that ends the command. It prints the
// explanation directly, because the usual error output would make the problem look like a bug in the grader. With
// --json, it returns the explanation as the error instead.
func (c *Commands) queueError(err error) error {
	var e *queue.Error
	if !errors.As(err, &e) {
		return session.NoVerdict(err)
	}

	// The message may quote text from another machine.
	lines := strings.Split(i18n.Message(e).In(c.Lang), "\n")
	for i, line := range lines {
		lines[i] = session.Printable(line)
	}
	message := strings.Join(lines, "\n")

	if c.JSON {
		return session.NoVerdict(errors.New(message))
	}
	fmt.Fprintf(c.Stderr, "grade: %s\n", message)
	return session.ExitWith(session.ExitInternal)
}

func (c *Commands) WorkerCommand() *cobra.Command {
	var f queueFlags
	var workers int
	var idle, ackWait time.Duration
	var cache string
	cmd := &cobra.Command{
		Use:   "worker --queue URL",
		Short: c.Tr("Grade submissions from a queue", "为队列里的提交评分"),
		Long: c.Tr(`Grade the submissions that grade batch --queue sends to a NATS server with
JetStream (nats-server -js). Run as many workers on as many machines as you like.
If a worker dies, another one takes over its submission. No result is lost or
counted twice. A worker whose machine fails takes no more submissions until it passes
a self-test.

The batch and its workers need the same version of grade and of Go. A new worker exits
with an error if only a batch of another version is running. Anyone who can write to
the queue can write grades, so protect it with users and TLS.`,
			`为 grade batch --queue 送到 NATS 服务器的提交评分。服务器需要启用 JetStream
（nats-server -js）。可以在任意多台机器上运行任意多个 worker。某个 worker 停止工作时，
它的提交由别的 worker 接手，结果不会丢失，也不会重复。机器出故障的 worker 在通过自检之前
不再接收提交。

批次和 worker 的 grade 版本与 Go 版本必须相同。如果正在运行的只有别的版本的批次，新的 worker
会说明原因并退出。能写队列的人就能写成绩，所以请用用户和 TLS 保护它。`),
		Example: `  grade batch worker --queue nats://10.0.0.5:4222
  QUEUE=tls://user:password@host:4222 grade batch worker --queue env:QUEUE --idle 10m`,
		Args: c.Args(0, 0),
		RunE: func(cmd *cobra.Command, _ []string) error {
			switch {
			case f.url == "":
				return i18n.Errorf("name the queue: --queue nats://HOST:PORT",
					"请给出队列：--queue nats://HOST:PORT")
			case idle < 0:
				return errBadDuration("--idle", time.Duration(0), idle)
			case ackWait < time.Second:
				return errBadDuration("--ack-wait", time.Second, ackWait)
			}
			w := &queue.Worker{Slots: workers, Idle: idle, AckWait: ackWait, GoCache: cache}
			return c.worker(cmd.Context(), &f, w)
		},
	}

	c.addQueueFlags(cmd, &f)
	fl := cmd.Flags()
	c.addWorkersFlag(cmd, &workers)
	fl.DurationVar(&idle, "idle", 0, c.Tr("stop after `TIME` without work (default: never)",
		"`TIME` 没有工作就退出（默认不退出）"))
	fl.DurationVar(&ackWait, "ack-wait", queue.DefaultAckWait,
		c.Tr("hand a submission to another worker after `TIME` of silence; use the same value everywhere (default 30s)",
			"worker 沉默 `TIME` 后把它的提交交给别的 worker；各处须用同一个值（默认 30s）"))
	session.HideDefaults(cmd, "ack-wait")
	c.addCacheFlag(cmd, &cache)
	fl.SortFlags = false
	return cmd
}

// worker runs "grade batch worker". It returns when the process is told to stop, or when there was no work for the
// duration w.Idle.
func (c *Commands) worker(ctx context.Context, f *queueFlags, w *queue.Worker) error {
	// A machine that shuts down sends SIGTERM. Handling the signal lets another queue worker take over the unfinished
	// submissions immediately.
	ctx, stop := signal.NotifyContext(ctx, syscall.SIGTERM)
	defer stop()

	log := newBatchProgress(c, c.Stderr)
	if !batch.LimitsCompilerMemory() {
		fmt.Fprintln(c.Stderr, c.noMemoryLimitWarning())
	}
	var err error
	w.Options, err = c.queueOptions(f, func(e queue.Event) { log.printLine(c.formatQueueEvent(e, f.patience)) })
	if err != nil {
		return err
	}

	self, err := os.Executable()
	if err != nil {
		return session.NoVerdict(err)
	}
	w.Command = []string{self, gradingCommandName}
	if w.GoCache != "" {
		w.GoCache, err = filepath.Abs(w.GoCache)
		if err != nil {
			return session.NoVerdict(err)
		}
	}
	if w.Slots == 0 {
		w.Slots = runtime.GOMAXPROCS(0)
	}

	log.printLine(c.preparingMessage())
	w.GoRelease, err = batch.Prepare(ctx, w.Command, w.GoCache, true)
	if err != nil {
		return session.NoVerdict(err)
	}
	log.printLine(c.Tr("ready for %d submissions in parallel, grade %s, %s",
		"可同时评 %d 份提交，grade %s，%s", w.Slots, batch.Version(), w.GoRelease))

	err = w.Work(ctx)
	switch {
	case err == nil:
		log.printLine(c.Tr("no work for %v", "%v 没有工作", w.Idle))
		return nil
	case errors.Is(err, context.Canceled):
		log.printLine(c.Tr("stopped. Another worker takes over unfinished submissions",
			"已停止。未完成的提交由别的 worker 接手"))
		return session.ExitWith(session.ExitInterrupted)
	default:
		return c.queueError(err)
	}
}

func errBadDuration(flag string, least, found time.Duration) error {
	return i18n.Errorf("%s: expected a time of at least %v, found %v", "%s：应为至少 %v 的时间，实为 %v",
		flag, least, found)
}
