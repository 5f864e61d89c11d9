using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json.Serialization;

namespace Keelson.Store;

/// <summary>
/// The bytes of a key or a value, compared by content. Converts from text (as UTF-8) and from byte arrays. The store
/// does not interpret them. In JSON they are text.
/// </summary>
[JsonConverter(typeof(BytesJsonConverter))]
public readonly struct Bytes : IEquatable<Bytes>
{
    /// <summary>The bytes themselves, not a copy: they must not change afterwards.</summary>
    public Bytes(ReadOnlyMemory<byte> memory)
    {
        Memory = memory;
    }

    /// <summary>The bytes.</summary>
    public ReadOnlyMemory<byte> Memory { get; }

    /// <summary>The bytes, for code that reads them at once.</summary>
    public ReadOnlySpan<byte> Span => Memory.Span;

    /// <summary>Length in bytes.</summary>
    public int Length => Memory.Length;

    /// <summary>Whether there are no bytes.</summary>
    public bool IsEmpty => Memory.IsEmpty;

    /// <summary>Text as UTF-8.</summary>
    /// <exception cref="ArgumentException">The text has a lone surrogate, for which UTF-8 has no bytes.</exception>
    public static Bytes FromString(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return new Bytes(StrictUtf8.Encode(text));
    }

    /// <summary>The array itself, not a copy: it must not change afterwards.</summary>
    public static Bytes FromByteArray(byte[] bytes) => new(bytes);

    public static implicit operator Bytes(string text) => FromString(text);

    public static implicit operator Bytes(byte[] bytes) => FromByteArray(bytes);

    /// <summary>Null stays null, so that <c>found => isOver ? null : "text"</c> may return it.</summary>
    [return: NotNullIfNotNull(nameof(text))]
    public static implicit operator Bytes?(string? text) => text is null ? default(Bytes?) : FromString(text);

    /// <summary>Null stays null.</summary>
    [return: NotNullIfNotNull(nameof(bytes))]
    public static implicit operator Bytes?(byte[]? bytes) => bytes is null ? default(Bytes?) : FromByteArray(bytes);

    public static bool operator ==(Bytes left, Bytes right) => left.Equals(right);

    public static bool operator !=(Bytes left, Bytes right) => !left.Equals(right);

    public bool Equals(Bytes other) => Span.SequenceEqual(other.Span);

    public override bool Equals(object? obj) => obj is Bytes other && Equals(other);

    // Hash64 is fast and gives the same value in every process.
    public override int GetHashCode() => unchecked((int)Base.Codec.Hash64.Compute(Span));

    /// <summary>The bytes decoded as UTF-8. Invalid bytes become U+FFFD.</summary>
    public override string ToString() => Encoding.UTF8.GetString(Span);
}
