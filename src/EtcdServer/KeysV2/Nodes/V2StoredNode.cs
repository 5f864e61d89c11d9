using Keelson.Base.Codec;

namespace Keelson.EtcdServer.KeysV2.Nodes;

/// <summary>A file or a directory, as it is stored.</summary>
internal sealed record V2StoredNode
{
    private const int CreatedField = 1;
    private const int ModifiedField = 2;
    private const int DirectoryField = 3;
    private const int ValueField = 4;
    private const int ValueBytesField = 5;
    private const int DeadlineField = 6;
    private const int ExpirationField = 7;

    /// <summary>The index of the write that made the node.</summary>
    public long Created { get; init; }

    /// <summary>The index of the last write that changed the node.</summary>
    public long Modified { get; init; }

    /// <summary>The number under which a directory's children are stored; 0 for a file.</summary>
    public long Directory { get; init; }

    /// <summary>A file's value.</summary>
    public V2Value Value { get; init; }

    public Lifetime Lifetime { get; init; }

    public bool IsDirectory => Directory != 0;

    public static V2StoredNode Read(ReadOnlySpan<byte> message)
    {
        var reader = new ProtoReader(message);
        Span<long> numbers = stackalloc long[ExpirationField + 1];
        numbers.Clear();
        while (reader.Next())
        {
            if (reader.Field < numbers.Length)
            {
                numbers[reader.Field] = reader.ReadInt64();
            }
            else
            {
                reader.Skip();
            }
        }

        return new V2StoredNode
        {
            Created = numbers[CreatedField],
            Modified = numbers[ModifiedField],
            Directory = numbers[DirectoryField],
            Value = new V2Value(numbers[ValueField], numbers[ValueBytesField]),
            Lifetime = new Lifetime(numbers[DeadlineField], numbers[ExpirationField]),
        };
    }

    public byte[] ToBytes()
    {
        var message = new ProtoBuffer();
        message.Int64(CreatedField, Created);
        message.Int64(ModifiedField, Modified);
        message.Int64(DirectoryField, Directory);
        message.Int64(ValueField, Value.Id);
        message.Int64(ValueBytesField, Value.Bytes);
        message.Int64(DeadlineField, Lifetime.Deadline);
        message.Int64(ExpirationField, Lifetime.Expiration);
        byte[] bytes = message.Written.ToArray();
        message.Release();
        return bytes;
    }
}
