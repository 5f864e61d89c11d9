using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Requests;

/// <summary>
/// Adds warnings to an answer, each once: a write may be repeated, and those of a collection run side by side.
/// </summary>
internal sealed class AnswerWarnings(HttpContext http)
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
