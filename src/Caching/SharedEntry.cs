using System.Text;
using Keelson.Base.Codec;

namespace Keelson.Caching;

/// <summary>An entry as the store has it (docs/formats/scale-out.md).</summary>
/// <param name="Deadline">When it expires, in milliseconds since 1970.</param>
internal sealed record SharedEntry(long Deadline, string[] Tags, ReadOnlyMemory<byte> Payload)
{
    private const int DeadlineField = 1;
    private const int TagField = 2;
    private const int PayloadField = 3;

    /// <summary>Null if the bytes are no entry.</summary>
    public static SharedEntry? Decode(ReadOnlySpan<byte> bytes)
    {
        long deadline = 0;
        List<string> tags = [];
        byte[] payload = [];
        var reader = new ProtoReader(bytes);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case DeadlineField:
                    deadline = reader.ReadInt64();
                    break;
                case TagField:
                    tags.Add(Encoding.UTF8.GetString(reader.ReadBytes()));
                    break;
                case PayloadField:
                    payload = reader.ReadBytes().ToArray();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return reader.Malformed || deadline > DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            ? null
            : new SharedEntry(deadline, [.. tags], payload);
    }

    public byte[] Encode()
    {
        var buffer = new ProtoBuffer();
        buffer.Int64(DeadlineField, Deadline);
        foreach (string tag in Tags)
        {
            buffer.Message(TagField, Encoding.UTF8.GetBytes(tag));
        }

        buffer.Bytes(PayloadField, Payload.Span);
        byte[] bytes = buffer.Written.ToArray();
        buffer.Release();
        return bytes;
    }
}
