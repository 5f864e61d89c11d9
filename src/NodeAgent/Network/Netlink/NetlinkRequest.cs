using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;

namespace Keelson.NodeAgent.Network.Netlink;

/// <summary>Builds a request: the header of its table, then attributes. Numbers are in host byte order.</summary>
internal sealed class NetlinkRequest
{
    public const int HeaderBytes = 16;

    /// <summary>NLM_F_CREATE and NLM_F_EXCL.</summary>
    public const ushort Create = 0x600;

    /// <summary>NLM_F_CREATE and NLM_F_REPLACE.</summary>
    public const ushort CreateOrReplace = 0x500;

    /// <summary>NLA_F_NESTED, which netfilter wants in the type of an attribute that holds others.</summary>
    public const ushort Nested = 0x8000;

    public const byte IPv4 = 2;
    public const byte IPv6 = 10;

    private readonly List<byte> _bytes = [.. new byte[HeaderBytes]];
    private readonly ushort _type;
    private readonly ushort _flags;

    public NetlinkRequest(ushort type, ushort flags, ReadOnlySpan<byte> header)
    {
        _type = type;
        _flags = flags;
        Append(header);
    }

    public static byte FamilyOf(IPAddress address) => address.AddressFamily == AddressFamily.InterNetwork ? IPv4 : IPv6;

    public NetlinkRequest Add(ushort type, ReadOnlySpan<byte> value) =>
        Append(BitConverter.GetBytes((ushort)(value.Length + 4))).Append(BitConverter.GetBytes(type)).Pad(value);

    public NetlinkRequest Add(ushort type, int value) => Add(type, BitConverter.GetBytes(value));

    public NetlinkRequest Add(ushort type, string value) => Add(type, Encoding.UTF8.GetBytes(value + '\0'));

    /// <summary>Null adds nothing.</summary>
    public NetlinkRequest Add(ushort type, IPAddress? value) =>
        value is null ? this : Add(type, value.GetAddressBytes());

    /// <summary>An attribute that holds what <paramref name="fill"/> adds.</summary>
    public NetlinkRequest Nest(ushort type, Action<NetlinkRequest> fill)
    {
        int start = _bytes.Count;
        Add(type, []);
        fill(this);
        MemoryMarshal.Write(CollectionsMarshal.AsSpan(_bytes)[start..], (ushort)(_bytes.Count - start));
        return this;
    }

    public NetlinkRequest Append(ReadOnlySpan<byte> bytes)
    {
        _bytes.AddRange(bytes);
        return this;
    }

    public Span<byte> Finish(ushort flags, uint sequence)
    {
        const ushort isRequest = 1;
        Span<byte> bytes = CollectionsMarshal.AsSpan(_bytes);
        MemoryMarshal.Write(bytes, bytes.Length);
        MemoryMarshal.Write(bytes[4..], _type);
        MemoryMarshal.Write(bytes[6..], (ushort)(_flags | flags | isRequest));
        MemoryMarshal.Write(bytes[8..], sequence);
        return bytes;
    }

    private NetlinkRequest Pad(ReadOnlySpan<byte> value) =>
        Append(value).Append(new byte[NetlinkAttributes.Align(value.Length) - value.Length]);
}
