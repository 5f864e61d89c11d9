namespace Keelson.Objects.ManagedFields;

/// <summary>
/// A cache of recently parsed field sets, by their text. The pods of one workload have equal sets, and so do the
/// successive states of most objects.
/// </summary>
internal static class FieldSetCache
{
    private const int TextBytesMax = 8 << 10;

    private static readonly ParsedFields?[] Slots = new ParsedFields?[64];

    /// <inheritdoc cref="FieldsV1.Read(ReadOnlySpan{byte})" path="/exception"/>
    public static FieldSet Read(RawJson text)
    {
        if (text.Utf8.Length > TextBytesMax)
        {
            return FieldsV1.Read(text.Utf8.Span);
        }

        ref ParsedFields? slot = ref Slots[text.GetHashCode() & (Slots.Length - 1)];
        return (slot is { } recent && recent.Text.Equals(text)
            ? recent
            : slot = new ParsedFields(text, FieldsV1.Read(text.Utf8.Span))).Fields;
    }

    private sealed record ParsedFields(RawJson Text, FieldSet Fields);
}
