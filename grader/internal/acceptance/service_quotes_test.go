package acceptance

// This file tests which code the report of a service quotes: who must act next for a stuck operation, the reply that
// a check has judged, and only the lock in the lab of the lock.

import (
	"regexp"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
)

func TestReportsOfServicesQuoteTheRightParty(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		program, lab, test string
		want               []string // regular expressions for the report; a leading "!" means that it must not match
	}{
		{"clerk-blocks-after-refusal", "kvraft", "service/basic", []string{
			`Client 0 has no call under way`, `<-answer .*waits here`,
		}},
		{"append-gets-an-empty-reply", "shardkv", "shards/join_leave", []string{
			`answers \d+ requests of this Append with \{OK:false Wrong:false\}`, `return Reply\{\}`,
		}},
		{"query-numbered-on-arrival", "shardkv", "controller/concurrent", []string{
			`Query\(-1\) returns`, `args.Num = len\(sc.configs\) - 1`, `Query goes through the log`, `!in balance|evenly`,
		}},
		{"put-of-missing-key-gets-errversion", "kvraft", "service/answers", []string{
			`in DoOp .* return rpc.PutReply\{Err: rpc.ErrVersion\}`,
		}},
		{"stuck-raft-has-its-own-method", "kvraft", "snapshots/install", []string{
			`leader-gets-nothing`, `grade --lab raft`, `!--raft reference`,
		}},
		{"lock-reads-clock-before-get", "lock", "leases/sweep", []string{
			`overwrites-lease\(\d+, \d+, 0\.\d+, 2\)`, `now := time.Now\(\)`,
			`!kv/client.go:\d+, in `,
		}},
		{"bugs-kv/release-forgets-token", "lock", "lock/one", []string{
			`erases-token`, `in Release`, `Release must leave the token`, `!kv/client.go:\d+, in `,
		}},
	} {
		t.Run(c.program, func(t *testing.T) {
			t.Parallel()
			p := setup{Dir: ".", Files: programNamed(t, c.program), Lab: labNamed(t, c.lab).Files()}.mustBuild(t)
			spec := grader.Spec{Match: regexp.MustCompile("^" + c.test + "$"), FailFast: true}
			failed := firstFailed(mustGrade(t, p, spec))
			if failed == nil {
				t.Fatalf("want %s to fail", c.test)
			}

			findCauses(t, p, *failed)
			if cause := failed.Failure.Cause; cause != nil {
				checkCauses(t, p, failed, cause)
			}
			var text strings.Builder
			report.New(&text, report.Options{Hints: 1}).Brief(withIDs(failed))
			checkText(t, text.String(), c.want...)
		})
	}
}
