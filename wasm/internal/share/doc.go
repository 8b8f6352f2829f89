// Package share is the HTTP service that stores simulation runs under short links.
//
// The website uploads a run either as a script that reproduces it or as a recorded trace. [Decode] validates the
// upload and converts it to a canonical form, a [Run]. The run's ID is a hash of that form, so the same run always
// gets the same link. [Service] implements the routes, and returns runs only as downloads, which browsers never
// execute. The hosting platform provides the [Store] and the [Limiter].
//
// The limits of Cloudflare's free plan shape the design. A request gets 10 ms of CPU time, so the service never
// executes a script. The browser that opens a link verifies the run instead. There are 128 MB of memory, so a trace is
// validated one record at a time.
package share
