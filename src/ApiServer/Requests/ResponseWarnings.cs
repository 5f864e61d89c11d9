using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Requests;

/// <summary>
/// Adds warnings to a response, without duplicates: a write may be retried, and the writes of a collection run
/// concurrently.
/// </summary>
internal sealed class ResponseWarnings(HttpContext http)
{
    private const int CountMax = 1024;

    private readonly Lock _gate = new();
    private HashSet<string>? _added;

    public void Add(string text)
    {
        lock (_gate)
        {
            _added ??= [];
            if (_added.Count < CountMax && _added.Add(text))
            {
                Warnings.Add(http, text);
            }
        }
    }
}
