using Keelson.Objects.Json;

namespace Keelson.Objects;

/// <summary>A JSON value that is kept unchanged except for white space.</summary>
public sealed partial class RawJson : IEquatable<RawJson>
{
    internal RawJson(ReadOnlyMemory<byte> utf8)
    {
        Utf8 = utf8;
    }

    public ReadOnlyMemory<byte> Utf8 { get; }

    /// <summary>Null for a JSON null.</summary>
    /// <exception cref="System.Text.Json.JsonException">The text is not valid JSON.</exception>
    public static RawJson? Parse(ReadOnlySpan<byte> utf8)
    {
        var reader = new JsonObjectReader(utf8);
        return Read(ref reader);
    }

    public bool Equals(RawJson? other) => other is not null && Utf8.Span.SequenceEqual(other.Utf8.Span);

    public override bool Equals(object? obj) => Equals(obj as RawJson);

    public override int GetHashCode() => unchecked((int)Hash64.Compute(Utf8.Span));

    public override string ToString() => System.Text.Encoding.UTF8.GetString(Utf8.Span);

    internal static RawJson? Read(ref JsonObjectReader json)
    {
        if (json.IsNull)
        {
            return null;
        }

        if (json.IsOwn)
        {
            return new RawJson(json.ReadRaw().ToArray());
        }

        var output = new PooledBuffer();
        json.CopyTo(new JsonWriter(output));
        var value = new RawJson(output.Written.ToArray());
        output.Release();
        return value;
    }
}
