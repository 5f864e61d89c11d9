using System.Net;
using System.Runtime.InteropServices;
using System.Text;

namespace Keelson.NodeAgent.Network.Netlink;

/// <summary>Reads the attributes of a message by their types.</summary>
internal readonly ref struct NetlinkAttributes(ReadOnlySpan<byte> bytes)
{
    private readonly ReadOnlySpan<byte> _bytes = bytes;

    /// <summary>Empty if there is none.</summary>
    public ReadOnlySpan<byte> this[int type]
    {
        get
        {
            const int typeBits = 0x3FFF;
            for (ReadOnlySpan<byte> rest = _bytes; rest.Length >= 4;)
            {
                int length = Math.Clamp(MemoryMarshal.Read<ushort>(rest), 4, rest.Length);
                if ((MemoryMarshal.Read<ushort>(rest[2..]) & typeBits) == type)
                {
                    return rest[4..length];
                }

                rest = rest[Math.Min(Align(length), rest.Length)..];
            }

            return [];
        }
    }

    public static int Align(int length) => (length + 3) & ~3;

    public NetlinkAttributes Inside(int type) => new(this[type]);

    /// <summary>0 if there is none.</summary>
    public int Number(int type) => this[type] is { Length: sizeof(int) } value ? MemoryMarshal.Read<int>(value) : 0;

    public string Text(int type) => Encoding.UTF8.GetString(this[type].TrimEnd((byte)0));

    public IPAddress? Address(int type) => this[type] is { Length: 4 or 16 } value ? new IPAddress(value) : null;
}
