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
    private const string Prefix = "299 - \"";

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

        string quoted =
            text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal);
        string header = $"{Prefix}{quoted}\"";
        IHeaderDictionary headers = http.Response.Headers;
        if (headers.Warning.Sum(LengthOf) + LengthOf(header) > AllCharactersMax)
        {
            // Long warnings are truncated only now, the earlier ones too, so that more of them fit.
            headers.Warning = headers.Warning.Select(Truncate).ToArray();
            if (headers.Warning.Sum(LengthOf) >= AllCharactersMax)
            {
                return;
            }

            header = Truncate(header);
        }

        headers.Append("Warning", header);
    }

    private static int LengthOf(string? header) => Measure(header!, int.MaxValue).Characters;

    private static string Truncate(string? header) =>
        Measure(header!, CharactersMax).End is var end && end < header!.Length - 1 ? $"{header[..end]}\"" : header!;

    /// <summary>Counts the characters of a header's text, up to a limit, and finds where they end.</summary>
    private static (int Characters, int End) Measure(string header, int limit)
    {
        (int characters, int end) = (0, Prefix.Length);
        for (; end < header.Length - 1 && characters < limit; characters++)
        {
            end += header[end] == '\\' || char.IsSurrogatePair(header, end) ? 2 : 1;
        }

        return (characters, end);
    }
}
