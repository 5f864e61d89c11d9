using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Requests;

/// <summary>
/// Warnings that a client shows its user although the request succeeded (the Warning header, code 299, of RFC 7234).
/// </summary>
internal static class Warnings
{
    /// <summary>apiserver, pkg/endpoints/filters/warning.go.</summary>
    private const int CharactersMax = 256;

    private const int AllCharactersMax = 4 * 1024;

    public static void Add(HttpContext http, IEnumerable<string> texts)
    {
        foreach (string text in texts)
        {
            Add(http, text);
        }
    }

    /// <summary>Adds a warning. Text that a header cannot carry is dropped, as upstream does.</summary>
    public static void Add(HttpContext http, string text)
    {
        if (text.Length == 0 || text.Any(char.IsControl))
        {
            return;
        }

        // A long warning is truncated only if it would exceed the limit for all warnings.
        int before = http.Response.Headers.Warning.Sum(warning => warning?.Length ?? 0);
        text = text.Length <= CharactersMax || before + text.Length <= AllCharactersMax ? text : text[..CharactersMax];
        if (before + text.Length <= AllCharactersMax)
        {
            string quoted =
                text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal);
            http.Response.Headers.Append("Warning", $"299 - \"{quoted}\"");
        }
    }
}
