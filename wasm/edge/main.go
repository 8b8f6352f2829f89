//go:build js && wasm

package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"syscall/js"
	"time"

	"github.com/syumai/workers"
	"github.com/syumai/workers/cloudflare"

	"github.com/raftlab/raftlab/wasm/internal/share"
)

// defaultDays is the number of days for which runs are stored, unless wrangler.toml sets LIFETIME_DAYS.
const defaultDays = 180

func main() {
	days := defaultDays
	if v := cloudflare.GetBinding("LIFETIME_DAYS"); v.Type() == js.TypeNumber && v.Int() >= 1 {
		days = v.Int()
	}

	workers.Serve(bufferedHandler{&share.Service{
		Store:    kv{cloudflare.GetBinding("RUNS")},
		Writes:   limiter{cloudflare.GetBinding("WRITES")},
		Reads:    limiter{cloudflare.GetBinding("READS")},
		Lifetime: time.Duration(days) * 24 * time.Hour,
		Now:      time.Now,
		Log:      func(format string, args ...any) { fmt.Printf("edge: "+format+"\n", args...) },
	}})
}

// bufferedHandler passes each response to JavaScript in one piece. By default, github.com/syumai/workers streams the
// response. The request's Go instance would then keep all its memory until a slow client received the last byte.
type bufferedHandler struct{ handler http.Handler }

func (h bufferedHandler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	a := &responseBuffer{header: w.Header(), status: http.StatusOK}
	h.handler.ServeHTTP(a, r)

	body := js.Null()
	if a.body.Len() > 0 && r.Method != http.MethodHead {
		body = js.Global().Get("Uint8Array").New(a.body.Len())
		js.CopyBytesToJS(body, a.body.Bytes())
	}
	w.WriteHeader(a.status)
	w.(interface{ WriteRawJSBody(js.Value) }).WriteRawJSBody(body)
}

// responseBuffer is an http.ResponseWriter that collects the response in memory.
type responseBuffer struct {
	header http.Header
	status int
	body   bytes.Buffer
}

func (a *responseBuffer) Header() http.Header         { return a.header }
func (a *responseBuffer) WriteHeader(status int)      { a.status = status }
func (a *responseBuffer) Write(b []byte) (int, error) { return a.body.Write(b) }

// kv implements share.Store with a namespace of Workers KV. It calls the JavaScript API directly, because the wrapper
// in github.com/syumai/workers can't distinguish a missing key from a stored string.
type kv struct{ namespace js.Value }

func (k kv) Get(_ context.Context, key string) ([]byte, error) {
	if !k.namespace.Truthy() {
		return nil, errors.New("no binding RUNS")
	}
	v, err := await(func() js.Value { return k.namespace.Call("get", key, "arrayBuffer") })
	if err != nil || v.IsNull() {
		return nil, err
	}
	a := js.Global().Get("Uint8Array").New(v)
	b := make([]byte, a.Length())
	js.CopyBytesToGo(b, a)
	return b, nil
}

func (k kv) Put(_ context.Context, key string, value []byte, lifetime time.Duration) error {
	a := js.Global().Get("Uint8Array").New(len(value))
	js.CopyBytesToJS(a, value)
	_, err := await(func() js.Value {
		return k.namespace.Call("put", key, a.Get("buffer"), map[string]any{"expirationTtl": int(lifetime.Seconds())})
	})
	return err
}

// limiter implements share.Limiter with a Cloudflare rate limiter, which counts requests per key and data center.
type limiter struct{ binding js.Value }

func (l limiter) Allow(_ context.Context, key string) (bool, error) {
	if !l.binding.Truthy() {
		return false, errors.New("no binding for the rate limit")
	}
	v, err := await(func() js.Value { return l.binding.Call("limit", map[string]any{"key": key}) })
	if err != nil {
		return false, err
	}
	return v.Get("success").Bool(), nil
}

// await calls the given function, which returns a JavaScript promise, and waits for that promise. It returns an error
// if the promise is rejected or if the function throws.
func await(start func() js.Value) (value js.Value, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("%v", p)
		}
	}()

	type outcome struct {
		value js.Value
		err   error
	}
	done := make(chan outcome, 1)
	onFulfilled := js.FuncOf(func(_ js.Value, args []js.Value) any {
		done <- outcome{value: args[0]}
		return nil
	})
	defer onFulfilled.Release()
	onRejected := js.FuncOf(func(_ js.Value, args []js.Value) any {
		done <- outcome{err: errors.New(args[0].Call("toString").String())}
		return nil
	})
	defer onRejected.Release()

	start().Call("then", onFulfilled, onRejected)
	o := <-done
	return o.value, o.err
}
