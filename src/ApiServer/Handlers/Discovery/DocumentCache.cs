using System.Collections.Concurrent;

namespace Keelson.ApiServer.Handlers.Discovery;

/// <summary>Documents by name. Each is created by the first request for it; concurrent requests wait.</summary>
internal sealed class DocumentCache
{
    private readonly ConcurrentDictionary<string, Lazy<CachedDocument>> _documents = new();

    public bool Has(string name) => _documents.ContainsKey(name);

    public CachedDocument Find(string name, Func<CachedDocument> make) =>
        _documents.GetOrAdd(name, _ => new Lazy<CachedDocument>(make)).Value;
}
