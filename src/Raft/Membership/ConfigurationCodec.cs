using System.Buffers.Binary;

namespace Keelson.Raft.Membership;

/// <summary>
/// Encodes a configuration entry. It has the complete configuration, so the last one in a log is sufficient. It also
/// has a context of the host, which is returned when the entry is committed.
/// </summary>
internal static class ConfigurationCodec
{
    private const int Sets = 4;
    private const int HeaderBytes = Sets * sizeof(int);

    /// <summary>The size of an encoded configuration without a context.</summary>
    public static int Size(Configuration configuration) =>
        HeaderBytes + (SetsOf(configuration).Sum(set => set.Count) * sizeof(ulong));

    public static byte[] Encode(Configuration configuration, ReadOnlySpan<byte> context)
    {
        IReadOnlyList<MemberId>[] sets = SetsOf(configuration);
        var bytes = new byte[Size(configuration) + context.Length];
        int offset = HeaderBytes;
        for (int set = 0; set < Sets; set++)
        {
            BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(set * sizeof(int)), sets[set].Count);
            foreach (MemberId member in sets[set])
            {
                BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(offset), member.Value);
                offset += sizeof(ulong);
            }
        }

        context.CopyTo(bytes.AsSpan(offset));
        return bytes;
    }

    /// <summary>Decodes a configuration; false if the bytes are not one. The remaining bytes are the context.</summary>
    public static bool TryDecode(
        ReadOnlySpan<byte> bytes, out Configuration configuration, out ReadOnlySpan<byte> context)
    {
        configuration = Configuration.Empty;
        context = default;
        if (bytes.Length < HeaderBytes)
        {
            return false;
        }

        var sets = new MemberId[Sets][];
        ReadOnlySpan<byte> rest = bytes[HeaderBytes..];
        for (int set = 0; set < Sets; set++)
        {
            int count = BinaryPrimitives.ReadInt32LittleEndian(bytes[(set * sizeof(int))..]);
            if (count < 0 || count > rest.Length / sizeof(ulong) || !TryReadSet(rest, count, out sets[set]))
            {
                return false;
            }

            rest = rest[(count * sizeof(ulong))..];
        }

        configuration = new Configuration
        {
            Voters = sets[0],
            Outgoing = sets[1],
            Learners = sets[2],
            LearnersNext = sets[3],
        };
        context = rest;
        return true;
    }

    private static IReadOnlyList<MemberId>[] SetsOf(Configuration configuration) =>
        [configuration.Voters, configuration.Outgoing, configuration.Learners, configuration.LearnersNext];

    // Reads a set of members, which must ascend and have no zero.
    private static bool TryReadSet(ReadOnlySpan<byte> bytes, int count, out MemberId[] members)
    {
        members = new MemberId[count];
        MemberId before = default;
        for (int position = 0; position < count; position++)
        {
            members[position] = new MemberId(
                BinaryPrimitives.ReadUInt64LittleEndian(bytes[(position * sizeof(ulong))..]));
            if (members[position] <= before)
            {
                return false;
            }

            before = members[position];
        }

        return true;
    }
}
