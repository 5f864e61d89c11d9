using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store.History;

namespace Keelson.Store.Mvcc;

/// <summary>
/// Stands for a KeyValue in the outline of a response (<see cref="ProtoBuffer.IsOutline"/>), in about 16 bytes.
/// </summary>
/// <param name="Field">The field that the KeyValue has in the response.</param>
/// <param name="Revision">Where the history has the KeyValue.</param>
/// <param name="Length">The size of the KeyValue in the response.</param>
/// <param name="KeysOnly">Whether the response omits the value.</param>
internal readonly record struct ValueReference(int Field, ChangeRevision Revision, int Length, bool KeysOnly = false)
{
    /// <summary>A field that no response of etcd has.</summary>
    public const int OutlineField = 1001;

    private const int FieldField = 1;
    private const int MainField = 2;
    private const int SubField = 3;
    private const int LengthField = 4;
    private const int KeysOnlyField = 5;

    /// <summary>Writes a stored KeyValue, or into an outline its reference.</summary>
    public static void WriteStored(
        ProtoBuffer output, int field, HistoryStore history, in VersionEntry entry, int keyLength)
    {
        if (output.IsOutline)
        {
            new ValueReference(field, entry.Modified, entry.KeyValueBytes(keyLength)).Write(output);
        }
        else
        {
            output.Message(field, history.Read(entry.Modified));
        }
    }

    public static ValueReference Parse(ReadOnlySpan<byte> message)
    {
        Span<long> fields = stackalloc long[KeysOnlyField + 1];
        fields.Clear();
        var reader = new ProtoReader(message);
        while (reader.Next())
        {
            fields[reader.Field] = reader.ReadInt64();
        }

        var revision = new ChangeRevision(fields[MainField], (int)fields[SubField]);
        return new((int)fields[FieldField], revision, (int)fields[LengthField], fields[KeysOnlyField] != 0);
    }

    public void Write(ProtoBuffer outline)
    {
        int mark = outline.BeginMessage(OutlineField);
        outline.Int64(FieldField, Field);
        outline.Int64(MainField, Revision.Main);
        outline.Int64(SubField, Revision.Sub);
        outline.Int64(LengthField, Length);
        outline.Bool(KeysOnlyField, KeysOnly);
        outline.EndMessage(mark);
    }
}
