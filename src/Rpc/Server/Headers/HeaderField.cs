namespace Keelson.Rpc.Server.Headers;

/// <summary>An entry of HPACK's tables. It is checked once, however many requests refer to it.</summary>
internal readonly record struct HeaderField(string Name, string Value)
{
    /// <summary>The bytes that a field counts in addition to its name and value (RFC 7541, section 4.1).</summary>
    private const int Overhead = 32;

    private static readonly SearchValues<char> ForbiddenInValues = SearchValues.Create("\0\r\n");

    public int Size { get; } = Name.Length + Value.Length + Overhead;

    public HeaderRole Role { get; } = Value.AsSpan().ContainsAny(ForbiddenInValues) ? HeaderRole.Forbidden : Name switch
    {
        ":method" => HeaderRole.Method,
        ":scheme" => HeaderRole.Scheme,
        ":path" => HeaderRole.Path,
        ":authority" => HeaderRole.Authority,
        "connection" or "keep-alive" or "proxy-connection" or "transfer-encoding" or "upgrade" => HeaderRole.Forbidden,
        "te" when Value != "trailers" => HeaderRole.Forbidden,
        [] or [':', ..] => HeaderRole.Forbidden,
        _ => Name.AsSpan().ContainsAnyInRange('A', 'Z') ? HeaderRole.Forbidden : HeaderRole.Regular,
    };
}
