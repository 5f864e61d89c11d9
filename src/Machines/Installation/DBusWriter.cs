using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Text;

namespace Keelson.Machines.Installation;

/// <summary>Values in D-Bus' little-endian wire format, each aligned to its size.</summary>
internal sealed class DBusWriter
{
    private readonly List<byte> _bytes = [];

    public byte[] ToArray() => [.. _bytes];

    public DBusWriter Bytes(params ReadOnlySpan<byte> bytes)
    {
        _bytes.AddRange(bytes);
        return this;
    }

    public DBusWriter Align(int size) => Bytes(new byte[-_bytes.Count & (size - 1)]);

    public DBusWriter UInt32(uint value)
    {
        Align(4).Bytes(new byte[4]);
        BinaryPrimitives.WriteUInt32LittleEndian(CollectionsMarshal.AsSpan(_bytes)[^4..], value);
        return this;
    }

    public DBusWriter UInt64(ulong value) => Align(8).UInt32((uint)(value & uint.MaxValue)).UInt32((uint)(value >> 32));

    public DBusWriter String(string text) =>
        UInt32((uint)Encoding.UTF8.GetByteCount(text)).Bytes(Encoding.UTF8.GetBytes(text)).Bytes(0);

    /// <summary>Also begins a variant.</summary>
    public DBusWriter Signature(string types) =>
        Bytes((byte)types.Length).Bytes(Encoding.ASCII.GetBytes(types)).Bytes(0);

    /// <summary>An array of structs, each written by one function.</summary>
    public DBusWriter Structs(params IEnumerable<Action<DBusWriter>> items)
    {
        int lengthAt = UInt32(0)._bytes.Count - 4;
        int start = Align(8)._bytes.Count;
        foreach (Action<DBusWriter> write in items)
        {
            write(Align(8));
        }

        BinaryPrimitives.WriteInt32LittleEndian(CollectionsMarshal.AsSpan(_bytes)[lengthAt..], _bytes.Count - start);
        return this;
    }
}
