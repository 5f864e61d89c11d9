using Keelson.Base.Codec;
using Keelson.Hosting.Flags;

namespace Keelson.Tools.Settings;

/// <summary>API servers as people type them.</summary>
internal static class ServerList
{
    /// <summary>Returns each server as HOST:PORT. Scheme and port may be left out.</summary>
    /// <exception cref="FormatException">An item is not an address.</exception>
    public static string[] Parse(string text) => [.. text.Split(',', StringSplitOptions.TrimEntries).Select(ParseOne)];

    private static string ParseOne(string text)
    {
        // The scheme tcp has no default port, so an omitted port can be detected.
        string rest = text.StartsWith("https://", StringComparison.Ordinal) ? text["https://".Length..] : text;
        return Uri.TryCreate($"tcp://{IPText.Expand(rest)}", UriKind.Absolute, out Uri? url)
            && url is { Host.Length: > 0, PathAndQuery: "/", UserInfo: "" }
            ? $"{url.Host}:{(url.Port < 0 ? ClusterSettings.DefaultApiPort : url.Port)}"
            : throw new FormatException(
                $"expected a master such as 192.168.1.5:6443 or [fd00::5]:6443, found \"{text}\"");
    }
}
