namespace Keelson.Objects.Json;

/// <summary>A document cannot be decoded.</summary>
/// <param name="reason">What was expected and what was found.</param>
/// <param name="offset">Byte offset in the JSON document; -1 if unknown.</param>
public sealed class ObjectFormatException(string reason, long offset = -1) : Exception(reason)
{
    public long Offset => offset;

    /// <summary>The syntax is right, but a string is no Unicode, so another parser would not do better.</summary>
    internal bool HasInvalidText { get; private init; }

    /// <summary>The line of a YAML document that cannot be parsed, from 1.</summary>
    internal int? Line { get; init; }

    internal static ObjectFormatException OfInvalidText() => new(JsonObjectReader.NoText) { HasInvalidText = true };
}
