package toys

import (
	"maps"
	"slices"
	"strconv"
	"strings"
)

// service is the replicated state machine of a Raft server: a key/value store and one lock. It is deterministic, so
// equal logs produce equal states.
type service struct {
	values   map[string]string
	lastKey  string // the key that was written last
	holder   string // the name of the client that holds the lock, or "" if the lock is free
	leaseEnd int    // the time at which the last lease ends, in ms; 0 before the first lease
	token    int    // the fencing token of the last lease
	// sessions contains each client's last operation, by client name. A duplicate request gets the stored result and
	// is not executed again (Raft paper, section 8). One entry is enough, because a client runs one operation at a
	// time.
	sessions map[string]session
}

// A session is the serial number and the result of a client's last operation.
type session struct{ serial, result string }

// Results of the client operations "lock", "unlock" and "write".
const (
	resultGranted  = "granted"
	resultRefused  = "refused"
	resultReleased = "released"
)

// guardedKey is the key that the client operation "write" sets. It represents a file that the lock protects.
const guardedKey = "file"

func newService() service {
	return service{values: map[string]string{}, sessions: map[string]session{}}
}

// execute performs a client's operation, such as "put x 1", and returns its result. If deduplicate is true and the
// client's last operation had the same serial number, it returns the stored result instead.
func (s *service) execute(client, serial, op string, deduplicate bool) (result string) {
	if d := s.sessions[client]; deduplicate && d.serial == serial {
		return d.result
	}

	verb, rest, _ := strings.Cut(op, " ")
	key, value, _ := strings.Cut(rest, " ")
	result = "ok"
	switch verb {
	case "put":
		s.write(key, value)
	case "get":
		result = s.values[rest]
	case "add":
		result = strconv.Itoa(atoiOrZero(s.values[key]) + atoiOrZero(value))
		s.write(key, result)
	case "lock": // test-and-set
		result = s.lock(client, rest)
	case "unlock":
		if s.holder == client {
			s.holder = ""
		}
		result = resultReleased
	case "write":
		// The operation is "write CONTENT [TOKEN]". An outdated fencing token means that a newer lease was granted.
		content, token := key, value
		if token != "" && atoiOrZero(token) < s.token {
			result = resultRefused
			break
		}
		s.write(guardedKey, content)
	}

	s.sessions[client] = session{serial, result}
	return result
}

func (s *service) write(key, value string) {
	s.values[key] = value
	s.lastKey = key
}

// summary returns the last written key and its value for display, such as "x = 3". It returns "" before the first
// write.
func (s *service) summary() string {
	if s.lastKey == "" {
		return ""
	}
	return s.lastKey + " = " + s.values[s.lastKey]
}

// lock grants the lock to a client, unless another client holds it. The parameter lease is the requested start and end
// in ms, such as "1200-3200", or "" if leases are off. With leases, the client also gets the lock if the holder's
// lease has expired, and the result includes a new fencing token: "granted 3".
func (s *service) lock(client, lease string) string {
	from, until, leased := strings.Cut(lease, "-")
	if s.holder != "" && s.holder != client && (!leased || atoiOrZero(from) < s.leaseEnd) {
		return resultRefused
	}

	s.holder = client
	if !leased {
		return resultGranted
	}
	s.leaseEnd = atoiOrZero(until)
	s.token++
	return resultGranted + " " + strconv.Itoa(s.token)
}

// atoiOrZero parses an integer. It returns 0 if text is not a number.
func atoiOrZero(text string) int {
	n, _ := strconv.Atoi(text)
	return n
}

// snapshot encodes the state as text, with one line for each key and one for the lock. If withSessions is set, it adds
// a line for each client's session.
func (s *service) snapshot(withSessions bool) []byte {
	var b strings.Builder
	line := func(words ...string) { b.WriteString(strings.Join(words, " ") + "\n") }

	for _, key := range slices.Sorted(maps.Keys(s.values)) {
		line("value", key, s.values[key])
	}
	line("lock", strconv.Itoa(s.leaseEnd), strconv.Itoa(s.token), s.holder)
	if withSessions {
		for _, client := range slices.Sorted(maps.Keys(s.sessions)) {
			line("done", client, s.sessions[client].serial, s.sessions[client].result)
		}
	}
	return []byte(b.String())
}

// restore replaces the state with the contents of a snapshot.
func (s *service) restore(snapshot []byte) {
	*s = newService()
	for line := range strings.SplitSeq(string(snapshot), "\n") {
		what, rest, _ := strings.Cut(line, " ")
		first, rest, _ := strings.Cut(rest, " ")
		switch what {
		case "value":
			s.write(first, rest)
		case "lock":
			token, holder, _ := strings.Cut(rest, " ")
			s.leaseEnd = atoiOrZero(first)
			s.token = atoiOrZero(token)
			s.holder = holder
		case "done":
			serial, result, _ := strings.Cut(rest, " ")
			s.sessions[first] = session{serial, result}
		}
	}
}
