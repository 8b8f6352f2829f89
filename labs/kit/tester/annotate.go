package tester

import (
	"strconv"
	"time"
)

// note receives the annotations that a student's code adds to the timeline of a run. If it is nil, they are dropped.
var note func(text, details string)

// SetNote sets the function that receives annotations. Package guest calls it.
func SetNote(f func(text, details string)) { note = f }

func mark(tag, desp, details string) { // reports an annotation with the text "tag: desp"
	if note == nil {
		return
	}
	if tag != "" {
		desp = tag + ": " + desp
	}
	note(desp, details)
}

// Annotate adds the note "tag: desp" to the timeline. tag is a subject such as "Server 1", and desp a description.
func Annotate(tag, desp, details string) { mark(tag, desp, details) }

// AnnotatePointColor is like Annotate. The color is ignored.
func AnnotatePointColor(tag, desp, details, bgcolor string) { mark(tag, desp, details) }

// GetAnnotateTimestamp returns the current time in ns, for AnnotateInterval.
func GetAnnotateTimestamp() int64 { return time.Now().UnixNano() }

// AnnotateInterval annotates the time from start until now.
func AnnotateInterval(tag string, start int64, desp, details string) {
	us := (time.Now().UnixNano() - start) / 1000
	mark(tag, desp+" (for "+strconv.FormatInt(us, 10)+" us)", details)
}

// AnnotateIntervalColor is like AnnotateInterval. The color is ignored.
func AnnotateIntervalColor(tag string, start int64, desp, details, bgcolor string) {
	AnnotateInterval(tag, start, desp, details)
}

// AnnotateContinuous marks the start of a period, which lasts until the next continuous annotation
// with the same tag.
func AnnotateContinuous(tag, desp, details string) { mark(tag, desp, details) }

// AnnotateContinuousColor is like AnnotateContinuous. The color is ignored.
func AnnotateContinuousColor(tag, desp, details, bgcolor string) { mark(tag, desp, details) }

// AnnotateContinuousEnd ends the continuous annotation with this tag.
func AnnotateContinuousEnd(tag string) { mark(tag, "end", "") }

// AnnotateInfo is like Annotate, without a tag.
func AnnotateInfo(desp, details string) { mark("", desp, details) }

// AnnotateInfoInterval is like AnnotateInterval, without a tag.
func AnnotateInfoInterval(start int64, desp, details string) {
	AnnotateInterval("", start, desp, details)
}
