using System.Net;
using Keelson.Base.Codec;

namespace Keelson.NodeAgent.Values;

/// <summary>A DNS name or an IP address, which can be no other part of a URL or of an NFS share.</summary>
internal sealed record HostName
{
    /// <summary>Resolvers would read leading zeros as octal, and the API reads them as decimal.</summary>
    private HostName(string text) => Text = IPText.TryParse(text, out IPAddress? address) ? $"{address}" : text;

    public string Text { get; }

    public static bool IsValid(string text) =>
        text is [not '-', ..] and { Length: <= 254 }
        && text.All(static character => char.IsLetterOrDigit(character) || "._-:%".Contains(character))
        && (!text.Contains(':') || Uri.CheckHostName(text) == UriHostNameType.IPv6);

    /// <exception cref="InvalidTextException">The text is not valid.</exception>
    public static HostName Of(string text) => IsValid(text) ? new(text)
        : throw new InvalidTextException("a host name or an IP address", text);

    /// <summary>With brackets around an IPv6 address, so that a colon may follow.</summary>
    public string ToAuthority() => Text.Contains(':') ? $"[{Text}]" : Text;

    public override string ToString() => Text;
}
