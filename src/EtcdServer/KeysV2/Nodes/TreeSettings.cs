using System.Buffers.Binary;
using System.Text;

namespace Keelson.EtcdServer.KeysV2.Nodes;

/// <summary>
/// The names of the replicated settings that store the tree. Numbers are big-endian, so that they sort like their
/// bytes.
/// </summary>
internal static class TreeSettings
{
    public static ReadOnlySpan<byte> Head => "v2/index"u8;

    public static ReadOnlySpan<byte> Nodes => "v2/node/"u8;

    public static ReadOnlySpan<byte> Values => "v2/value/"u8;

    public static ReadOnlySpan<byte> Deadlines => "v2/deadline/"u8;

    public static ReadOnlySpan<byte> Events => "v2/event/"u8;

    public static ReadOnlySpan<byte> Replaced => "v2/replaced/"u8;

    public static ReadOnlySpan<byte> Deleted => "v2/deleted/"u8;

    /// <summary>The nodes of a directory lie beside each other, in the order of their names.</summary>
    public static byte[] Node(long directory, string name) =>
        [.. Of(Nodes, directory), .. Encoding.UTF8.GetBytes(name)];

    /// <summary>One piece of a value; the index of the write that brought it names the value.</summary>
    public static byte[] Value(long value, int piece)
    {
        byte[] name = [.. Of(Values, value), 0, 0, 0, 0];
        BinaryPrimitives.WriteInt32BigEndian(name.AsSpan(name.Length - sizeof(int)), piece);
        return name;
    }

    /// <summary>A node's deadline; these settings sort in order of expiry.</summary>
    public static byte[] Deadline(long deadline, long directory, string name) =>
        [.. Of(Deadlines, deadline), .. Of([], directory), .. Encoding.UTF8.GetBytes(name)];

    /// <summary>
    /// A value that an event removed from the tree. It is needed as long as that event can be replayed.
    /// </summary>
    public static byte[] ReplacedBy(long index, long value) => [.. Of(Replaced, index), .. Of([], value)];

    public static byte[] Of(ReadOnlySpan<byte> prefix, long number)
    {
        var name = new byte[prefix.Length + sizeof(long)];
        prefix.CopyTo(name);
        BinaryPrimitives.WriteInt64BigEndian(name.AsSpan(prefix.Length), number);
        return name;
    }

    /// <summary>The number after a prefix.</summary>
    public static long NumberIn(ReadOnlySpan<byte> name, int offset) =>
        BinaryPrimitives.ReadInt64BigEndian(name[offset..]);
}
