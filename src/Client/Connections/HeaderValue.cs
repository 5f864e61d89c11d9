using System.Net.Http.Headers;

namespace Keelson.Client.Connections;

/// <summary>
/// Text that arrives unchanged as the value of one header. .NET sends whatever it is given: a line break would begin
/// another header, and servers trim spaces, which would turn " admin" into "admin".
/// </summary>
internal sealed class HeaderValue
{
    private readonly string _text;

    private HeaderValue(string text) => _text = text;

    /// <summary>Whether a header can carry the text.</summary>
    public static bool IsValid(string text) => text is not ([' ', ..] or [.., ' ']) && !text.Any(char.IsControl);

    /// <summary>Checks the text.</summary>
    /// <exception cref="HttpRequestException">No header can carry it, so its request cannot be sent.</exception>
    public static HeaderValue Of(string text) => IsValid(text) ? new HeaderValue(text) : throw new HttpRequestException(
        $"a header value may have no control characters and no outer spaces, found \"{Uri.EscapeDataString(text)}\"");

    /// <summary>
    /// Replaces a header. Each value gets a line of its own, for which several need HTTP/1.1: .NET would join them with
    /// commas, and API servers take that for one value.
    /// </summary>
    public static void Set(HttpRequestHeaders headers, string name, params IReadOnlyList<HeaderValue> values)
    {
        headers.Remove(name);
        if (values.Count > 0)
        {
            headers.TryAddWithoutValidation(
                name, string.Join($"\r\n{name}: ", values.Select(static value => value._text)));
        }
    }
}
