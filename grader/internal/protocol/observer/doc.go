// Package observer reads what the servers of a run promise in their messages, and what they save.
//
// An [Observer] notices a wrong step when it happens, usually long before it does harm. Tests ask it for
// a [Risk], and then cause the fault that turns the step into a violation. A strike does the same for a
// [Target] in any test. Only package check judges a run, so a wrong step alone costs no points.
//
// The observer finds commands in saved state by their values, and reads messages with package facts.
// It says nothing about data that it can't read.
package observer
