package debug

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/textproto"
	"strconv"
	"testing"
)

// An editor is a minimal client of the Debug Adapter Protocol, which VS Code uses to talk to Delve.
type editor struct {
	t    *testing.T
	conn net.Conn
	in   *bufio.Reader
	seq  int
	// events queues the messages that arrived while editor.request was waiting for a response.
	events []message
}

type message struct {
	Type, Event, Command, Message string
	Success                       bool
	RequestSeq                    int `json:"request_seq"`
	Body                          json.RawMessage
}

// attach connects to the debugger, and lets the servers run.
func attach(t *testing.T, port int) *editor {
	t.Helper()
	conn, err := net.Dial("tcp", fmt.Sprintf("127.0.0.1:%d", port))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })

	e := &editor{t: t, conn: conn, in: bufio.NewReader(conn)}
	e.request("initialize", map[string]any{"adapterID": "go", "pathFormat": "path"}, nil)
	e.send("attach", map[string]any{"mode": "remote", "hideSystemGoroutines": true, "showPprofLabels": []string{"server"}})
	e.wait(nil, "initialized")
	e.request("configurationDone", nil, nil)
	return e
}

func (e *editor) read() message {
	e.t.Helper()
	head, err := textproto.NewReader(e.in).ReadMIMEHeader()
	if err != nil {
		e.t.Fatalf("the debugger closed the connection: %v", err)
	}

	n, _ := strconv.Atoi(head.Get("Content-Length"))
	b := make([]byte, n)
	var m message
	if _, err := io.ReadFull(e.in, b); err != nil {
		e.t.Fatal(err)
	}
	if err := json.Unmarshal(b, &m); err != nil {
		e.t.Fatal(err)
	}
	return m
}

func (e *editor) send(command string, args any) int {
	e.seq++
	b, err := json.Marshal(map[string]any{"seq": e.seq, "type": "request", "command": command, "arguments": args})
	if err != nil {
		e.t.Fatal(err)
	}
	fmt.Fprintf(e.conn, "Content-Length: %d\r\n\r\n%s", len(b), b)
	return e.seq
}

// request sends a request and waits for the response. If `out` is not nil, it receives the decoded body of the
// response.
func (e *editor) request(command string, args, out any) {
	e.t.Helper()
	seq := e.send(command, args)
	for {
		m := e.read()
		if m.Type != "response" || m.RequestSeq != seq {
			e.events = append(e.events, m)
			continue
		}
		if !m.Success {
			e.t.Fatalf("%s: %s %s", command, m.Message, m.Body)
		}
		if out != nil {
			if err := json.Unmarshal(m.Body, out); err != nil {
				e.t.Fatal(err)
			}
		}
		return
	}
}

// wait waits for one of the named events, and returns the event's name. If `out` is not nil, it receives the decoded
// body of the event.
func (e *editor) wait(out any, events ...string) string {
	e.t.Helper()
	for {
		var m message
		if len(e.events) > 0 {
			m = e.events[0]
			e.events = e.events[1:]
		} else {
			m = e.read()
		}

		for _, name := range events {
			if m.Event != name {
				continue
			}
			if out != nil && len(m.Body) > 0 {
				if err := json.Unmarshal(m.Body, out); err != nil {
					e.t.Fatal(err)
				}
			}
			return name
		}
	}
}

type frame struct {
	ID     int
	Name   string
	Line   int
	Source struct{ Path string }
}

// stack returns the stack of a stopped goroutine.
func (e *editor) stack(thread int) []frame {
	var b struct{ StackFrames []frame }
	e.request("stackTrace", map[string]any{"threadId": thread}, &b)
	return b.StackFrames
}

// value evaluates an expression in a frame.
func (e *editor) value(frame int, expression string) string {
	var b struct{ Result string }
	e.request("evaluate", map[string]any{"expression": expression, "frameId": frame, "context": "watch"}, &b)
	return b.Result
}
