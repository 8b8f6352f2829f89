// Package queue distributes the grading of a class over any number of machines, through a NATS server with JetStream.
// The package serves raftlab itself, and is not meant for use by other modules.
//
// A job is the grading of one submission. Package batch hands the jobs to a [Sender], which queues them and collects
// their results. Each machine runs a [Worker], which takes jobs from the queue and grades them. This package must not
// interpret verdicts, change the bytes of a result, or link the NATS server into the grade binary.
//
// # Contents of the queue
//
//	stream RAFTLAB_WORK             one message for each unfinished job, with the
//	                                subject raftlab.work.GRADER.KEY
//	object store RAFTLAB_inputs     the objects submission/HASH and lab/HASH
//	object store RAFTLAB_results    a batch.Reply for each finished job, named KEY
//	                                or provisional/KEY
//	subject raftlab.done.GRADER     workers announce the KEY of each finished job
//	subject raftlab.failed.GRADER   workers report why they couldn't finish a job
//	subject raftlab.ping            senders ask which workers are alive and healthy
//
// KEY identifies a job by its submission and its settings. GRADER is a hash of the grader's version and the Go
// release, so a worker never takes a job for another version.
//
// With several NATS servers, the administrator creates the stream and the object stores, with three replicas. The
// stream needs work queue retention, one message per subject, and "discard new" per subject.
//
// # Failures
//
// Workers, senders and the server may die at any time. Each job has its own subject, which holds at most one message,
// so sending a job twice is harmless. The sender therefore doesn't rely on announcements. Every 5 s, it resends each
// job that is neither queued nor finished.
//
// A worker acknowledges a job after it stores the result. If the worker goes silent before that, the server delivers
// the job to another worker. If the first worker was only paused, both store a result. Completed gradings are
// deterministic, and so are equal. Any other result, such as a timeout, is stored as provisional/KEY. It counts only if
// there is no completed grading, and a later batch doesn't reuse it.
//
// A worker whose grading fails twice in a row returns the job, and grades a known program as a self-test. It takes no
// jobs until that succeeds. A machine may pass the self-test and still be too small for the job, so the worker also
// backs off, for longer after each failure in a row. It can take the same job again if no other worker is free by then.
//
// Workers give up on a job after [maxTries] deliveries. JetStream could enforce this maximum too, but it would notify
// nobody, so the sender would wait forever. The job's result is then "not graded" instead of zero points, because a
// power cut looks the same as a crash that the submission caused.
package queue
