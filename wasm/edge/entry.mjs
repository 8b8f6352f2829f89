// This is the entry point of the Cloudflare Worker that stores shared runs. Cloudflare serves the website's static
// files itself, and sends all other requests here. Each request that reaches the Go program starts a new instance of
// it, so only paths below /api/ and /s/ are passed to Go. For other paths, env.ASSETS responds with the 404 page.
import go from './worker.mjs';

/** The number of body bytes passed to Go: MaxTrace in share/run.go, plus one so that Go detects an oversized run. */
const MAX_KEPT_BYTES = (1 << 20) + 1;
/** The number of body bytes after which bufferRequest stops reading. */
const MAX_READ_BYTES = 16 << 20;

const errorResponse = (status, code, error) => Response.json({ code, error },
  { status, headers: { 'cache-control': 'no-store', 'x-content-type-options': 'nosniff' } });

/**
 * Reads the body of a request to its end, and returns a copy of the request with the first MAX_KEPT_BYTES of the body.
 *
 * Reading to the end matters because workerd, Cloudflare's runtime, closes the connection if we respond in the middle
 * of a large upload. The client could then lose the response, and its next request on that connection.
 */
async function bufferRequest(request) {
  if (!request.body) return request;

  const reader = request.body.getReader();
  const parts = [];
  let kept = 0;
  for (let received = 0; received < MAX_READ_BYTES;) {
    const { done, value } = await reader.read();
    if (done) break;
    received += value.length;
    const part = value.subarray(0, MAX_KEPT_BYTES - kept);
    if (part.length) parts.push(part);
    kept += part.length;
  }
  void reader.cancel().catch(() => undefined);

  // Join the chunks, because Go needs one iteration of the event loop for each chunk that it reads.
  const body = new Uint8Array(kept);
  let at = 0;
  for (const part of parts) {
    body.set(part, at);
    at += part.length;
  }
  return new Request(request, { body: new ReadableStream({ start(c) { if (kept) c.enqueue(body); c.close(); } }) });
}

// github.com/syumai/workers waits until Go is ready, and then for Go's response. If Go exits first, the wait never
// ends, and workerd aborts the request with status 500. So we wrap Go's run method, and reject the request's promise
// when Go exits. rejectByContext maps each request's execution context to the reject function of that promise.
const rejectByContext = new WeakMap();
const { run } = Go.prototype;
Go.prototype.run = function (instance, context) {
  const ended = (why) => rejectByContext.get(context.ctx)?.(why);
  const exited = run.call(this, instance, context);
  exited.then(() => ended(new Error('Go has ended')), ended);
  return exited;
};

/** Passes a request to Go. The promise is rejected if Go fails, or exits before it responds. */
function callGo(request, env, ctx) {
  return new Promise((resolve, reject) => {
    rejectByContext.set(ctx, reject);
    go.fetch(request, env, ctx).then(resolve, reject);
  });
}

export default {
  async fetch(request, env, ctx) {
    let buffered;
    try {
      buffered = await bufferRequest(request);
    } catch {
      return errorResponse(400, 'body', 'the request body is incomplete');
    }

    const { pathname } = new URL(request.url);
    if (!/^\/(api|s)\//.test(pathname)) return env.ASSETS.fetch(buffered);
    try {
      // Reject invalid percent-encoding here, because github.com/syumai/workers fails on a URL that Go can't parse.
      decodeURI(pathname);
    } catch {
      return errorResponse(404, 'id', 'invalid run ID: the URL contains an invalid % escape');
    }

    try {
      return await callGo(buffered, env, ctx);
    } catch (e) {
      console.error(`edge: Go does not answer: ${e}`);
      return errorResponse(503, 'busy', 'the service is busy: try again, or use the long link, which contains the run');
    }
  },
};
