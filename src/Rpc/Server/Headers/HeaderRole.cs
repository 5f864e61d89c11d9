namespace Keelson.Rpc.Server.Headers;

/// <summary>What a field of a request is (RFC 9113, sections 8.2 and 8.3).</summary>
internal enum HeaderRole
{
    /// <summary>Makes its request malformed.</summary>
    Forbidden = 0,
    Regular,
    Method,
    Scheme,
    Path,
    Authority,
}
