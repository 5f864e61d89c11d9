using Keelson.Base.Codec;

namespace Keelson.Cli.Flags;

/// <summary>API servers as people type them.</summary>
internal static class ServerList
{
    private const int DefaultPort = 6443;

    /// <summary>Returns each as HOST:PORT. Scheme and port may be left out.</summary>
    /// <exception cref="FormatException">One is not an address.</exception>
    public static string[] Parse(string text) => [.. text.Split(',', StringSplitOptions.TrimEntries).Select(ParseOne)];

    private static string ParseOne(string text)
    {
        // The scheme tcp has no default port, so an omitted port can be detected.
        string rest = text.StartsWith("https://", StringComparison.Ordinal) ? text["https://".Length..] : text;
        return Uri.TryCreate($"tcp://{IPText.Expand(rest)}", UriKind.Absolute, out Uri? url)
            && url is { Host.Length: > 0, PathAndQuery: "/", UserInfo: "" }
            ? $"{url.Host}:{(url.Port < 0 ? DefaultPort : url.Port)}"
            : throw new FormatException(
                $"expected a master such as 192.168.1.5:6443 or [fd00::5]:6443, found \"{text}\"");
    }
}
