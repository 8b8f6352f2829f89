package batch

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"
	_ "time/tzdata" // Windows and small containers have no files with the time zones

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/internal/policy"
	"github.com/raftlab/raftlab/grader/internal/course/table"
	"github.com/raftlab/raftlab/internal/i18n"
)

// readDeadlines parses the time zone and the deadlines of the course.
func (c *Course) readDeadlines() (err error) {
	if c.TimeZone != "" {
		c.zone, err = time.LoadLocation(c.TimeZone)
		if err != nil || c.TimeZone == "Local" {
			return &CourseError{Key: "time_zone", Msg: i18n.Sprintf(
				"expected a time zone such as America/New_York, found %q", "应为时区，例如 Asia/Shanghai，实为 %q", c.TimeZone)}
		}
	}

	c.Due.Time, err = c.readTime(c.When)
	if err != nil {
		return &CourseError{Key: "due", Msg: i18n.Message(err)}
	}
	c.deadlines, err = c.readTimes("deadlines", c.Deadlines)
	return err
}

func (c *Course) readTimes(key string, all map[string]any) (map[string]time.Time, error) {
	times := make(map[string]time.Time)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		var err error
		times[name], err = c.readTime(all[name])
		if err != nil {
			return nil, &CourseError{Key: key + "." + name, Msg: i18n.Message(err)}
		}
	}
	return times, nil
}

// readTime parses a TOML date-time or a string. The value needs a UTC offset unless the course file sets time_zone. A
// nil value yields the zero time.
func (c *Course) readTime(when any) (time.Time, error) {
	if t, ok := when.(time.Time); ok || when == nil {
		return t, nil
	}
	text := fmt.Sprint(when)
	if _, err := time.Parse(time.DateOnly, text); err == nil {
		// Midnight would make a whole day's work late, and the end of the day would be a guess.
		example := text + "T23:59:59"
		if c.zone == nil {
			example += "-04:00"
		}
		return time.Time{}, i18n.Errorf("%s has no time of day. Add one, as in %s", "%s 没有写几点。请补上，例如 %s", text, example)
	}

	_, local, localErr := table.Time(text)
	if local != "" && c.zone != nil {
		return time.ParseInLocation(table.Local, local, c.zone)
	}
	t, err := parseTime(text)
	if err != nil && c.zone != nil {
		return t, cmp.Or(localErr, err) // the zone isn't what is missing
	}
	return t, err
}

// allDeadlines returns the course's deadlines without extensions, the earliest first.
func (c *Course) allDeadlines() []time.Time {
	all := append(slices.Collect(maps.Values(c.deadlines)), c.Due.Time)
	slices.SortFunc(all, func(a, b time.Time) int { return cmp.Or(a.Compare(b), utcOffset(a)-utcOffset(b)) })
	return slices.DeleteFunc(all, time.Time.IsZero)
}

func (c *Course) hasDeadline() bool { return !c.Due.IsZero() || len(c.deadlines) > 0 }

func (c *Course) hasLatePenalty() bool { return c.Late.PerDay != 0 || c.Late.MaxDays != 0 }

// needsTimes reports whether submission times can affect grades. If parts have separate deadlines, the times matter
// even without a late penalty, because they decide which attempt counts for a part.
func (c *Course) needsTimes() bool { return c.hasLatePenalty() || len(c.deadlines) > 0 }

func laterTime(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// utcOffset returns the offset of t in seconds east of UTC.
func utcOffset(t time.Time) int {
	_, seconds := t.Zone() // t.Location is unsuitable, because it can be this machine's time zone
	return seconds
}

// differByDST reports whether the UTC offsets of a and b differ by one hour, as daylight saving time would cause.
func differByDST(a, b time.Time) bool {
	return utcOffset(a)-utcOffset(b) == 3600 || utcOffset(b)-utcOffset(a) == 3600
}

// resolveTime converts a timestamp from an input file to a time. A timestamp without a zone is read in the course's
// time zone. If the course has no time zone, the timestamp gets the UTC offset of the nearest deadline or extension.
// If there is no deadline either, the timestamp is read as UTC, and ok is false.
func (c *Course) resolveTime(s ledger.Stamp, extensions ...time.Time) (t time.Time, ok bool) {
	t, err := time.ParseInLocation(table.Local, s.Local, cmp.Or(c.zone, time.UTC))
	if err != nil {
		// The timestamp already has a zone, or it is empty.
		return s.Time, true
	}
	if c.zone != nil || !c.hasDeadline() {
		return t, c.zone != nil
	}

	// Normally, only the course's deadlines supply the UTC offset. Add an extended deadline if its offset differs from
	// the first deadline's by one hour, because daylight saving time probably began or ended in between.
	all := c.allDeadlines()
	for _, x := range extensions {
		if differByDST(x, all[0]) {
			all = append(all, x)
		}
	}
	nearest := slices.MinFunc(all, func(a, b time.Time) int { return cmp.Compare(a.Sub(t).Abs(), b.Sub(t).Abs()) })
	zoneOffset := utcOffset(nearest)
	return t.Add(-time.Duration(zoneOffset) * time.Second).In(time.FixedZone("", zoneOffset)), true
}

// formatTime formats a time for messages, in the course's time zone if there is one.
func (c *Course) formatTime(t time.Time) string {
	return t.In(cmp.Or(c.zone, t.Location())).Format("2006-01-02 15:04 -07:00")
}

func (c *Course) latePolicy() policy.Late {
	return policy.Late{
		Grace:   c.Late.Grace.Duration,
		PerDay:  c.Late.PerDay,
		MaxDays: c.Late.MaxDays,
		Zone:    c.zone,
	}
}

const (
	lateDaysFile        = "late-days.csv"
	freeDaysColumn      = "free days left"
	totalFreeDaysColumn = "free days in all"
	freeDaysKey         = "late.free_days"
	maxFreeDays         = 60
)

// parseFreeDays parses a cell of freeDaysColumn or totalFreeDaysColumn.
func parseFreeDays(cell string) (*int, error) {
	days, ok := table.Number(cell)
	if !ok || days != math.Trunc(days) || days < 0 || days > maxFreeDays {
		return nil, i18n.Errorf("expected a whole number of free days from 0 to %d, found %q",
			"免罚天数应为 0 到 %d 的整数，实为 %q", maxFreeDays, cell)
	}
	return new(int(days)), nil
}
