// The coding pages as a learner uses them, from the empty skeleton on. tests/long has more.
import './coding-cluster.ts';
import './coding-grading.ts';
