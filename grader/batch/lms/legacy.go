package lms

import "regexp"

// unmarkedComment matches the Moodle comments of the releases that didn't write commentStart. Their second line has
// the points. The words are those of these releases, so they must not change when the feedback is reworded.
var unmarkedComment = regexp.MustCompile(`^<pre>[^<]*<br ?/?>[\d.]+ (of [\d.]+ points|分（满分).*</pre>$`)
