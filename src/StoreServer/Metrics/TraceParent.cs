using Google.Protobuf;

namespace Keelson.StoreServer.Metrics;

/// <summary>Which trace a call belongs to, as its client says (W3C Trace Context, section 3.2).</summary>
/// <param name="Trace">16 bytes.</param>
/// <param name="Span">8 bytes: the client's parent span.</param>
/// <param name="IsSampled">Whether the trace is recorded.</param>
internal sealed record TraceParent(ByteString Trace, ByteString Span, bool IsSampled)
{
    /// <summary>The metadata key.</summary>
    public const string Key = "traceparent";

    private const int TraceCharacters = 32;
    private const int SpanCharacters = 16;

    /// <summary>Null if the text is not a valid traceparent.</summary>
    public static TraceParent? Parse(string? text)
    {
        string[] parts = text?.Split('-') ?? [];
        // Later versions may have more parts; the first has four.
        bool isKnown = parts.Length > 4 ? parts[0] is not ("00" or "ff") : parts.Length == 4 && parts[0] != "ff";
        return isKnown && Read(parts[0], 2) is not null && Read(parts[3], 2) is { } flags
            && Read(parts[1], TraceCharacters) is { } trace && trace.Any(static octet => octet != 0)
            && Read(parts[2], SpanCharacters) is { } span && span.Any(static octet => octet != 0)
            ? new TraceParent(ByteString.CopyFrom(trace), ByteString.CopyFrom(span), (flags[0] & 1) != 0)
            : null;
    }

    private static byte[]? Read(string text, int characters)
    {
        var bytes = new byte[characters / 2];
        return text.Length == characters && Convert.FromHexString(text, bytes, out _, out _) == OperationStatus.Done
            ? bytes
            : null;
    }
}
