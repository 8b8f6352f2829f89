// Runs a built sw.js in Node.js, with stand-ins for a browser's Cache Storage and for the host.
import { runInNewContext } from 'node:vm';

const ORIGIN = 'https://example.edu';

/** The text of each file, by its path. */
export type Files = Record<string, string>;

/** One visitor's view of one host. */
export class FakeOrigin {
  /** The files on the host. Without them, the visitor is offline. */
  host: Files | undefined = {};
  /** The contents of the visitor's caches, by name. */
  readonly caches = new Map<string, Files>();
  /** The IDs of the open tabs. */
  tabs: string[] = [];
  /** The paths that the host was asked for. */
  requests: string[] = [];

  /** Installs and activates the service worker that the host has in the folder `scope`, with `query` in its URL. */
  async install(scope: string, query = ''): Promise<(path: string) => Promise<string>> {
    const location = new URL(`${scope}sw.js${query}`, ORIGIN);
    const listeners: Record<string, (event: object) => void> = {};
    runInNewContext(this.host![location.pathname]!, {
      URL,
      Response,
      Request: class extends Request {
        constructor(url: string) {
          super(new URL(url, location));
        }
      },
      fetch: (resource: Resource) => this.fetch(pathOf(resource, location)),
      caches: this.cacheStorage(location),
      navigator: {},
      self: {
        location,
        registration: {},
        clients: { claim: () => {}, matchAll: () => this.tabs.map((id) => ({ id })) },
        skipWaiting: () => {},
        addEventListener: (type: string, listener: () => void) => (listeners[type] = listener),
      },
    });

    /** Returns the service worker's response, after all of its work for the event has ended. */
    async function dispatch(type: string, request?: object): Promise<Response | undefined> {
      const work: Promise<unknown>[] = [];
      let answer: Promise<Response> | undefined;
      listeners[type]!({
        request,
        waitUntil: (promise: Promise<unknown>) => work.push(promise),
        respondWith: (promise: Promise<Response>) => (answer = promise),
      });
      const response = await answer;
      await Promise.all(work);
      return response;
    }
    await dispatch('install');
    await dispatch('activate');

    /** Visits a path, follows redirects, and returns the text that the visitor gets. */
    const visit = async (path: string): Promise<string> => {
      const url = new URL(path, ORIGIN).href;
      const response =
        (await dispatch('fetch', { url, method: 'GET', mode: 'navigate' })) ?? (await this.fetch(path));
      const target = response.headers.get('location');
      return target ? visit(target) : response.text();
    };
    return visit;
  }

  private async fetch(path: string): Promise<Response> {
    if (!this.host) throw new TypeError(`${path} is not available offline`);
    this.requests.push(path);
    return new HostResponse(this.host[path], { status: path in this.host ? 200 : 404 });
  }

  private cacheStorage(location: URL): object {
    const find = (resource: Resource, names: string[]): Response | undefined => {
      const path = pathOf(resource, location);
      const files = names.map((name) => this.caches.get(name)).find((f) => f && path in f);
      return files && new Response(files[path]);
    };

    const open = async (name: string): Promise<object> => {
      const files = this.caches.get(name) ?? {};
      this.caches.set(name, files);
      const put = async (resource: Resource, response: Response): Promise<void> => {
        files[pathOf(resource, location)] = await response.text();
      };
      const add = async (resource: Resource): Promise<void> => {
        const response = await this.fetch(pathOf(resource, location));
        if (!response.ok) throw new TypeError(`the host lacks ${pathOf(resource, location)}`);
        await put(resource, response);
      };
      return {
        put,
        add,
        addAll: (resources: Resource[]) => Promise.all(resources.map(add)),
        match: async (resource: Resource) => find(resource, [name]),
        keys: async () => Object.keys(files).map((path) => ({ url: ORIGIN + path })),
        delete: async (resource: Resource) => delete files[pathOf(resource, location)],
      };
    };

    return {
      open,
      keys: async () => [...this.caches.keys()],
      delete: async (name: string) => this.caches.delete(name),
      match: async (resource: Resource, { cacheName }: { cacheName?: string }) =>
        find(resource, cacheName ? [cacheName] : [...this.caches.keys()]),
    };
  }
}

type Resource = string | { url: string };

const pathOf = (resource: Resource, base: URL): string =>
  new URL(typeof resource === 'string' ? resource : resource.url, base).pathname;

/** A browser gives the type "basic" to the responses of the page's own host. */
class HostResponse extends Response {
  override get type(): ResponseType {
    return 'basic';
  }
}
