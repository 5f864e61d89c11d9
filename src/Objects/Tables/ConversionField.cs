using System.Text;

namespace Keelson.Objects.Tables;

/// <summary>A field that is converted from JSON to protobuf.</summary>
/// <param name="wrappers">Numbers of the messages around it that JSON does not have; the outermost first.</param>
internal sealed class ConversionField(FieldRow row, int[] wrappers)
{
    private byte[]? _absent;

    public byte[] Name { get; } = Encoding.UTF8.GetBytes(row.Name);

    public int Number { get; } = row.Number;

    public FieldType Type { get; } = row.Type;

    public FieldShape Shape { get; } = row.Shape;

    public int[] Wrappers { get; } = wrappers;

    /// <summary>The field of a single item; only for lists. Protobuf repeats it for each.</summary>
    public ConversionField Item => field ??= new(row with { Shape = FieldShape.Single }, Wrappers);

    /// <summary>The fields of the object; only for objects.</summary>
    public ConversionLayout Object => field ??= row.Object!.Message;

    /// <summary>The encoding of a value that JSON does not have.</summary>
    public ReadOnlySpan<byte> Absent => _absent ??= EncodeNull();

    private byte[] EncodeNull()
    {
        var output = new ProtoBuffer();
        MessageConversion.WriteNull(output, this);
        return output.Written.ToArray();
    }
}
