using Keelson.Objects.CoreV1;
using Keelson.Rpc.Server;

namespace Keelson.ApiServer.Transport;

/// <summary>
/// The hash that a node names for its certificate. The node may write anything there, and with a host name it could
/// choose which other server's certificate is accepted as its own.
/// </summary>
internal sealed class NodeFingerprint
{
    private const int LabelLength = 32;

    private static readonly NodeFingerprint Unmatched = new("fingerprint.invalid");

    private NodeFingerprint(string hostName) => HostName = hostName;

    /// <summary>In the form of <see cref="ServingFingerprint.Of"/>.</summary>
    public string HostName { get; }

    /// <summary>Null if the node names none. What is no hash matches no certificate.</summary>
    public static NodeFingerprint? Of(Node node) =>
        node.Metadata.Annotations?.GetValueOrDefault(ServingFingerprint.Annotation) is not { Length: > 0 } text ? null
        : IsHash(text) ? new NodeFingerprint(text)
        : Unmatched;

    /// <summary>Whether a connection's host name stands for a fingerprint, and is not the node's own.</summary>
    public static bool IsHostName(string name) => IsHash(name) || name == Unmatched.HostName;

    private static bool IsHash(string text) =>
        text.Split('.', 2) is [{ Length: LabelLength } first, { Length: LabelLength } second]
        && first.Concat(second).All(char.IsAsciiHexDigitLower)
        // Digits alone can be an IPv4 address in octal.
        && text.Any(char.IsAsciiLetter);
}
