//go:build js && wasm

// Command edge is the Cloudflare Worker of the published website. It stores shared runs under short links.
//
// Package share implements the HTTP routes. This command connects them to Cloudflare's key-value store (Workers KV)
// and rate limiters, which wrangler.toml configures.
//
// The entry point is the JavaScript file entry.mjs, which starts Go only for paths below /api/ and /s/. Cloudflare
// serves the website's static files without Go. The website can also be hosted without a Cloudflare Worker, and its
// file share.json tells the browser whether there is one.
package main
