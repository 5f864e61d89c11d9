namespace Keelson.Objects.Tables;

/// <summary>
/// The fields of a type as <see cref="MessageConversion"/> needs them, in the order of JSON documents.
/// </summary>
internal sealed class ConversionLayout
{
    private readonly ConversionField[] _fields;

    public ConversionLayout(IReadOnlyList<FieldRow> rows)
    {
        _fields = new ConversionField[rows.Count];
        int[] wrappers = [];
        for (int index = 0; index < rows.Count; index++)
        {
            // Neighbours in the same message share the array, so that comparing references suffices.
            int[] own = [.. rows[index].Around];
            if (!wrappers.AsSpan().SequenceEqual(own))
            {
                wrappers = own;
            }

            _fields[index] = new ConversionField(rows[index], wrappers);
            AlwaysEncoded |= rows[index].IsAlwaysEncoded ? 1UL << index : 0;
        }
    }

    public ReadOnlySpan<ConversionField> Fields => _fields;

    /// <summary>A bit for each field that protobuf has even if JSON does not.</summary>
    public ulong AlwaysEncoded { get; }

    /// <summary>
    /// The index of a field; negative if the type has none of this name. The documents' fields are in the same order as
    /// these, so the search goes on where the last one ended.
    /// </summary>
    public int Find(ReadOnlySpan<byte> name, int start)
    {
        for (int index = start; index < _fields.Length; index++)
        {
            if (name.SequenceEqual(_fields[index].Name))
            {
                return index;
            }
        }

        return start == 0 ? -1 : Find(name, 0);
    }
}
