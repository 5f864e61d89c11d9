using Keelson.Base.Codec;

namespace Keelson.Compatibility.Grpc;

/// <summary>The result of a call: status, message text and response.</summary>
internal sealed record WireResponse(string Status, string Text, byte[] Message)
{
    private const string Malformed = "grpc: error unmarshalling request: ";
    private const int HeaderField = 1;
    private const int RevisionField = 3;

    /// <summary>
    /// For comparisons between servers: of the header only the revision is kept, because the rest identifies the
    /// member.
    /// </summary>
    public string Comparable => $"{Status} \"{ComparableText}\" {Comparably(Message)}";

    /// <summary>The same for one response of a stream.</summary>
    public static string Comparably(byte[] message)
    {
        var reader = new ProtoReader(message);
        long revision = 0;
        var fields = new List<(int Field, string Bytes)>();
        while (reader.Next())
        {
            int start = reader.Position;
            if (reader.Field == HeaderField && reader.WireType == WireType.Length)
            {
                revision = RevisionOf(reader.ReadBytes());
                continue;
            }

            reader.Skip();
            fields.Add((reader.Field, Convert.ToHexString(message.AsSpan(start..reader.Position))));
        }

        Assert.That(reader.Malformed, Is.False);
        // Fields may be encoded in any order, but repeated fields keep theirs.
        return $"revision {revision} {string.Join(' ', fields.OrderBy(each => each.Field))}";
    }

    /// <summary>A number of the message; 0 when it has none.</summary>
    public long Number(int field) => Number(Message, field);

    /// <summary>The description of a malformed message differs between releases of Go's protobuf library.</summary>
    private string ComparableText => Text.StartsWith(Malformed, StringComparison.Ordinal) ? Malformed : Text;

    private static long RevisionOf(ReadOnlySpan<byte> header) => Number(header, RevisionField);

    private static long Number(ReadOnlySpan<byte> message, int field)
    {
        var reader = new ProtoReader(message);
        long number = 0;
        while (reader.Next())
        {
            if (reader.Field == field)
            {
                number = reader.ReadInt64();
            }
            else
            {
                reader.Skip();
            }
        }

        return number;
    }
}
