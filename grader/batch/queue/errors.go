package queue

// This file explains why a queue can't be used, and what to change.

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/raftlab/raftlab/internal/i18n"
)

// Kind is the reason why a queue can't be used.
type Kind string

const (
	badAddress    Kind = "bad address"
	Unreachable   Kind = "unreachable"    // the server didn't answer within Options.Patience
	denied        Kind = "denied"         // authentication failed, or the user lacks a permission
	noJetStream   Kind = "no jetstream"   // the server runs without JetStream
	wrongSettings Kind = "wrong settings" // the server rejects a request, usually because of its settings
	otherGrader   Kind = "other grader"   // a running batch needs a different version than this worker's
	NoWorkers     Kind = "no workers"     // no worker that can grade answered within Options.Patience
	OnlyOthers    Kind = "other workers"  // only workers of a different version answered

	full Kind = "full" // the server had no room for more data within Options.Patience
)

// Error explains why a queue can't be used.
type Error struct {
	Kind   Kind
	server string        // the server's URL, without credentials
	waited time.Duration // for Unreachable, NoWorkers and OnlyOthers: the time spent waiting
	ours   string        // for otherGrader and OnlyOthers: the version of this process
	theirs string        // for otherGrader and OnlyOthers: the version of the other side
	cause  error         // the cause, if there is one

	text i18n.Text // if not empty, it replaces the general message for the Kind
}

// Unwrap returns an error that wraps e.Err, and in which i18n.Message finds the translation of e.
func (e *Error) Unwrap() error { return translation{e} }

func (e *Error) Error() string { return e.message().En }

// A translation supplies an Error's message in both languages.
type translation struct{ of *Error }

func (t translation) Error() string      { return t.of.Error() }
func (t translation) Message() i18n.Text { return t.of.message() }
func (t translation) Unwrap() error      { return t.of.cause }

// message says what failed and what to change.
func (e *Error) message() i18n.Text {
	if e.text.En != "" {
		return e.text
	}

	var cause i18n.Text
	if e.cause != nil {
		cause = i18n.Message(e.cause)
	}

	switch e.Kind {
	case badAddress:
		return i18n.Text{
			En: "expected nats://HOST:PORT or tls://HOST:PORT, if necessary with user:password@ or token@ before the host. " +
				"Percent-encode the special characters of a password, such as %2F for /, %2C for a comma and %25 for %",
			Zh: "应为 nats://HOST:PORT 或 tls://HOST:PORT，需要时在主机前加上 user:password@ 或 token@。" +
				"密码里的特殊字符要用百分号编码，例如 / 写成 %2F，逗号写成 %2C，% 写成 %25",
		}
	case Unreachable:
		return i18n.Sprintf("the queue at %s did not answer for %v: %v", "%s 的队列 %v 没有应答：%v", e.server, e.waited, cause)
	case denied:
		return i18n.Sprintf("the queue at %s refuses the connection: %v", "%s 的队列拒绝连接：%v", e.server, cause)
	case noJetStream:
		return i18n.Sprintf(
			"the server at %s runs without JetStream: start it with nats-server -js. A server also turns JetStream off if its disk is full",
			"%s 的服务器没有 JetStream：请用 nats-server -js 启动。磁盘已满时，服务器也会关闭 JetStream", e.server)
	case wrongSettings:
		if advice := settingsAdvice(e.cause); !advice.IsZero() {
			return i18n.Sprintf("the queue at %s has unexpected settings: %v.\n%v", "%s 的队列的设置与预期不同：%v。\n%v",
				e.server, cause, advice)
		}
		return i18n.Sprintf("the queue at %s rejects a request: %v.\nLook for the cause in the server's log.",
			"%s 的队列拒绝了请求：%v。\n请在服务器的日志里查找原因。", e.server, cause)
	case full:
		return i18n.Sprintf(
			"the queue at %s is full: %v.\nFree space on the server's disk, or raise the limit: max_file_store of the server, max_file of the account, or max_bytes of the RAFTLAB streams.",
			"%s 的队列已满：%v。\n请腾出服务器的磁盘空间，或提高限额：服务器的 max_file_store、账户的 max_file，或 RAFTLAB 各个流的 max_bytes。",
			e.server, cause)
	case otherGrader:
		return i18n.Sprintf(
			"the batch that is running at %s has work for %s, and this worker is %s.\nInstall the same versions of grade and Go everywhere.",
			"%s 上正在运行的批次需要 %s，而这个 worker 是 %s。\n请在各处安装相同版本的 grade 和 Go。", e.server, e.theirs, e.ours)
	case NoWorkers:
		return i18n.Sprintf("no worker answered at %s for %v. Start some: grade batch worker --queue URL",
			"%s 上 %v 没有 worker 应答。请启动：grade batch worker --queue URL", e.server, e.waited)
	case OnlyOthers:
		return i18n.Sprintf(
			"only workers of another version answered at %s for %v: they are %s, and this batch needs %s.\nInstall the same versions of grade and Go everywhere.",
			"%s 上 %v 只有其他版本的 worker 应答：它们是 %s，而这个批次需要 %s。\n请在各处安装相同版本的 grade 和 Go。",
			e.server, e.waited, e.theirs, e.ours)
	}
	return i18n.Verbatim(string(e.Kind))
}

// textError returns an error with the given message.
func textError(t i18n.Text) error { return i18n.Errorf("%v", "%v", t) }

// The NATS server's error codes.
const (
	accountFull      = 10002
	serverFull       = 10023
	noRoomForStream  = 10047
	storeFailed      = 10077 // the server couldn't store a message, for any reason
	maxBytesRequired = 10113
)

// limitCodes are the codes for JetStream's other limits.
var limitCodes = []jetstream.ErrorCode{
	10026, // the number of consumers
	10027, // the number of streams
	10028, // memory
	10054, // the size of a message
	10120, // the account has no limits for this number of replicas
	10121, // a consumer's unacknowledged messages
	10122, // the size of a stream
	10125, // the size of a fetch
	10153, // the lifetime of an unused consumer
}

// errorCode returns the NATS server's code for err, or 0 if the error doesn't come from the server.
func errorCode(err error) jetstream.ErrorCode {
	if api, ok := errors.AsType[*jetstream.APIError](err); ok {
		return api.ErrorCode
	}
	return 0
}

// errWrongStream is the cause of the error for an existing stream with unsuitable settings.
var errWrongStream = i18n.Errorf(
	"expected the stream %s with work queue retention and at most one message per subject, discarding new ones",
	"流 %s 应当使用 work queue 保留策略，每个主题最多一条消息，并丢弃新消息", workStream)

// errNoQueue is the error for a server that lacks one of the queue's streams, if the client may not create it.
func errNoQueue(server, missing string) error {
	return &Error{Kind: wrongSettings, server: server, text: i18n.Sprintf(
		"the server at %s has no queue of grade: %s is missing.\nCheck the address and the account. If the server has lost all its data, leave out --queue.",
		"%s 的服务器上没有 grade 的队列：缺少 %s。\n请检查地址和账户。如果服务器的数据已全部丢失，请去掉 --queue。", server, missing)}
}

// settingsAdvice says which setting to change after an error of the kind wrongSettings. The text is empty if that is
// unknown.
func settingsAdvice(err error) i18n.Text {
	switch {
	case errors.Is(err, errWrongStream):
		return i18n.New("Delete that stream, so that grade creates it again, and use nats-server 2.9.10 or newer.",
			"请删除这个流，让 grade 重新创建，并使用 nats-server 2.9.10 或更新的版本。")
	case errors.Is(err, nats.ErrMaxPayload):
		return i18n.New("Set max_payload to at least 256KB in the server's configuration.",
			"请在服务器的配置里把 max_payload 设为至少 256KB。")
	case errorCode(err) == maxBytesRequired:
		return i18n.Sprintf(
			"Turn off max_bytes_required for this account, or create the stream %s and the object stores %s and %s yourself, each with a size limit.",
			"请关闭这个账户的 max_bytes_required，或自己创建流 %s 以及对象存储 %s 和 %s，并分别设置大小上限。",
			workStream, inputBucket, resultBucket)
	case slices.Contains(limitCodes, errorCode(err)):
		return i18n.New(
			"Raise the JetStream limits of the server and of this account. grade needs three streams, and a few consumers for each worker.",
			"请提高服务器和这个账户的 JetStream 限额。grade 需要三个流，每个 worker 还需要几个消费者。")
	}
	return i18n.Text{}
}

// isFull reports whether the server rejected data for lack of room.
func isFull(err error) bool {
	switch errorCode(err) {
	case accountFull, serverFull, noRoomForStream:
		return true
	case storeFailed: // only the description tells the reasons apart
		return strings.Contains(err.Error(), "exceeded") || strings.Contains(err.Error(), "no space left")
	}
	return false
}

// classifyError returns the Kind of err, or "" if no Kind fits, and reports whether a retry may succeed.
func classifyError(err error) (kind Kind, temporary bool) {
	var cert *tls.CertificateVerificationError
	var authority x509.UnknownAuthorityError
	var host x509.HostnameError
	var record tls.RecordHeaderError
	var api *jetstream.APIError

	switch {
	case errors.Is(err, nats.ErrAuthorization), errors.Is(err, nats.ErrAuthExpired), errors.Is(err, nats.ErrAuthRevoked),
		errors.Is(err, nats.ErrPermissionViolation), errors.Is(err, nats.ErrNkeysNotSupported),
		errors.Is(err, nats.ErrNoUserCB),
		errors.As(err, &cert), errors.As(err, &authority), errors.As(err, &host), errors.As(err, &record),
		errors.Is(err, nats.ErrSecureConnRequired), errors.Is(err, nats.ErrSecureConnWanted),
		strings.Contains(err.Error(), "tls: "), strings.Contains(err.Error(), "nkeys: "):
		return denied, false
	case errors.Is(err, jetstream.ErrJetStreamNotEnabled), errors.Is(err, jetstream.ErrJetStreamNotEnabledForAccount):
		return noJetStream, false
	case errors.Is(err, nats.ErrConnectionClosed):
		// The connection is closed permanently. nats.go stops reconnecting after two failed logins.
		return Unreachable, false
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, os.ErrDeadlineExceeded),
		errors.Is(err, nats.ErrTimeout), errors.Is(err, nats.ErrNoServers),
		errors.Is(err, nats.ErrNoResponders), errors.Is(err, nats.ErrDisconnected),
		errors.Is(err, nats.ErrReconnectBufExceeded), errors.Is(err, nats.ErrStaleConnection),
		errors.Is(err, jetstream.ErrNoStreamResponse), errors.Is(err, nats.ErrNoStreamResponse),
		errors.Is(err, jetstream.ErrNoHeartbeat), errors.Is(err, nats.ErrConnectionReconnecting):
		return "", true
	case isFull(err):
		return full, true // the operator may make room in the meantime
	case errors.As(err, &api) && (api.Code == 503 || api.Code == 404):
		return "", true
	case errors.As(err, &api), errors.Is(err, nats.ErrMaxPayload), errors.Is(err, errWrongStream):
		return wrongSettings, false
	}

	var syscallErr *os.SyscallError
	return "", errors.As(err, &syscallErr) || strings.Contains(err.Error(), "EOF") || strings.Contains(err.Error(), "digest")
}
