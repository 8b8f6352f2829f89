package session

import "errors"

// A Refusal is the reason why Session.Act didn't execute an action. An error's text is meant for the author of a
// script. The website shows a sentence for the Refusal instead, so each one needs a text in
// site/src/interactive/messages.ts.
type Refusal string

const (
	// NoSuchServer means that the action names a role, such as leader or follower1, that no server currently has. The
	// action can be retried later.
	NoSuchServer Refusal = "noSuchServer"
	// MessageGone means that the action's message has already arrived or was lost.
	MessageGone Refusal = "messageGone"
	// ClientBusy means that the client's previous operation has no result yet.
	ClientBusy Refusal = "clientBusy"
	// SlowHeartbeat means that the heartbeat interval would not be below the election timeout.
	SlowHeartbeat Refusal = "slowHeartbeat"
	// BadSetting means that a setting doesn't exist, or can't have this value.
	BadSetting Refusal = "badSetting"
	// BadText means that a script can't store the action, for example because it contains a control character.
	BadText Refusal = "badText"
	// RunFull means that the run already has maxActions actions.
	RunFull Refusal = "runFull"
	// Unsupported covers all other errors, such as an unknown verb or name.
	Unsupported Refusal = "unsupported"
)

// A refusalError is an error with a known Refusal.
type refusalError struct {
	error
	reason Refusal
}

func refuse(reason Refusal, text string) error { return refusalError{errors.New(text), reason} }

// errNoSuchServer is the error for the reason NoSuchServer.
var errNoSuchServer = refuse(NoSuchServer, "no server has this role now")

// RefusalOf returns the reason for an error of Session.Act, which must not be nil.
func RefusalOf(err error) Refusal {
	if e, ok := errors.AsType[refusalError](err); ok {
		return e.reason
	}
	return Unsupported
}
