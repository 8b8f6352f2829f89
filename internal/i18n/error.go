package i18n

import "errors"

// Errorf returns an error with a message in both languages, formatted like [Sprintf]. If an argument is an error, its
// English message goes into the English text, and its Chinese message into the Chinese text. The result wraps the last
// error among the arguments.
func Errorf(en, zh string, args ...any) error {
	e := &textError{}
	texts := make([]any, len(args))
	for i, a := range args {
		if err, ok := a.(error); ok {
			e.cause = err
			a = Message(err)
		}
		texts[i] = a
	}
	e.text = Sprintf(en, zh, texts...)
	return e
}

type textError struct {
	text  Text
	cause error
}

func (e *textError) Error() string { return e.text.En }
func (e *textError) Message() Text { return e.text }
func (e *textError) Unwrap() error { return e.cause }

// Message returns the message of err in both languages. If err has no translation, both texts are err.Error().
func Message(err error) Text {
	var e interface{ Message() Text }
	// If a wrapper such as fmt.Errorf added text, the inner error's translation is incomplete and can't be used.
	if errors.As(err, &e) && e.Message().En == err.Error() {
		return e.Message()
	}
	return Verbatim(err.Error())
}
