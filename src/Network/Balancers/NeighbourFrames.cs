using System.Buffers.Binary;

namespace Keelson.Network.Balancers;

/// <summary>
/// Ethernet frames for address resolution: ARP (RFC 826) and neighbour discovery (RFC 4861, sections 4.3, 4.4 and 7).
/// </summary>
internal static class NeighbourFrames
{
    /// <summary>The offset of the Next Header field in an IPv6 frame.</summary>
    public const int NextHeaderAt = 20;

    /// <summary>The offset of its ICMP message type.</summary>
    public const int IcmpAt = 54;

    public const byte Icmp = 58;
    public const byte Solicitation = 135;
    public const byte Advertisement = 136;

    /// <summary>A packet that has passed a router has a lower hop limit.</summary>
    private const byte HopLimit = 255;

    private const int ArpBytes = 42;
    private const int SolicitationBytes = 78;
    private const byte NonceOption = 14;
    private const byte Solicited = 0x40;
    private const byte Override = 0x20;

    /// <summary>The frame's type, then Ethernet, IPv4 and the lengths of their addresses.</summary>
    private static ReadOnlySpan<byte> ArpStart => [8, 6, 0, 1, 8, 0, 6, 4];

    private static ReadOnlySpan<byte> Broadcast => [255, 255, 255, 255, 255, 255];

    /// <summary>Precedes the number of a <see cref="ClaimMessage"/>.</summary>
    private static ReadOnlySpan<byte> ClaimMark => "\u0002keel"u8;

    public static ushort TypeOf(IPFamily family) => family == IPFamily.IPv4 ? (ushort)0x0806 : (ushort)0x86DD;

    /// <summary>The solicited-node multicast group of an IPv6 address.</summary>
    public static IPAddress GroupOf(IPAddress address) =>
        new([0xFF, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0xFF, .. address.GetAddressBytes().AsSpan(13)]);

    /// <summary>Tells all neighbours that the address is now at this MAC address.</summary>
    public static byte[] Announce(IPAddress address, ReadOnlySpan<byte> mac)
    {
        byte[] own = address.GetAddressBytes();
        return address.Family == IPFamily.IPv4
            ? [.. Broadcast, .. mac, .. ArpStart, 0, 1, .. mac, .. own, 0, 0, 0, 0, 0, 0, .. own]
            : Advertise(own, mac, [0x33, 0x33, 0, 0, 0, 1], [0xFF, 2, .. new byte[13], 1], Override);
    }

    /// <summary>
    /// All but announcements are probes for duplicate addresses (RFC 5227; RFC 4862, section 5.4), with the message in
    /// a field that hosts ignore. They pass wherever the address itself works, and need no port in a firewall.
    /// </summary>
    public static byte[] Write(ClaimMessage message, IPAddress address, ReadOnlySpan<byte> mac)
    {
        byte[] own = address.GetAddressBytes();
        byte[] mark = [.. ClaimMark, (byte)message];
        return message == ClaimMessage.Announce ? Announce(address, mac)
            : address.Family == IPFamily.IPv4
                ? [.. Broadcast, .. mac, .. ArpStart, 0, 1, .. mac, 0, 0, 0, 0, .. mark, .. own]
            : IcmpFrame(
                [0x33, 0x33, 0xFF, .. own.AsSpan(13), .. mac],
                [.. new byte[16], .. GroupOf(address).GetAddressBytes()],
                [Solicitation, 0, 0, 0, 0, 0, 0, 0, .. own, NonceOption, 1, .. mark]);
    }

    /// <summary>
    /// Null unless the frame says who has an address. A plain reply counts as a heartbeat: it is what any other
    /// holder of the address gives to a query.
    /// </summary>
    public static (ClaimMessage Message, IPAddress Address)? ReadClaim(ReadOnlySpan<byte> frame)
    {
        if (frame.Length >= ArpBytes && frame[12..].StartsWith(ArpStart))
        {
            ReadOnlySpan<byte> sender = frame[28..32], target = frame[38..42];
            return sender.SequenceEqual(target) ? (ClaimMessage.Announce, new IPAddress(sender))
                : frame[21] == 2 ? (ClaimMessage.Heartbeat, new IPAddress(sender))
                : ReadMark(frame[32..38], target);
        }

        return frame.Length < SolicitationBytes || frame[12..14] is not [0x86, 0xDD]
            || frame[NextHeaderAt..] is not [Icmp, HopLimit, ..] ? null
            : frame[IcmpAt] == Advertisement
                ? ((frame[58] & Solicited) == 0 ? ClaimMessage.Announce : ClaimMessage.Heartbeat, new(frame[62..78]))
            : frame[SolicitationBytes..] is [NonceOption, 1, .. var nonce] ? ReadMark(nonce, frame[62..78])
            : null;
    }

    /// <summary>
    /// Null unless the frame is a request for one of the addresses, sent to this MAC address or to all.
    /// </summary>
    public static byte[]? Respond(ReadOnlySpan<byte> frame, ReadOnlySpan<byte> mac, IReadOnlySet<IPAddress> addresses)
    {
        if (frame.Length < ArpBytes || ((frame[0] & 1) == 0 && !frame.StartsWith(mac)))
        {
            return null;
        }

        if (frame[12..].StartsWith(ArpStart) && frame[20..22] is [0, 1])
        {
            // A request whose sender has the target address is an announcement, and needs no reply.
            ReadOnlySpan<byte> sender = frame[22..32], wanted = frame[38..42];
            return addresses.Contains(new IPAddress(wanted)) && !sender.EndsWith(wanted)
                ? [.. sender[..6], .. mac, .. ArpStart, 0, 2, .. mac, .. wanted, .. sender]
                : null;
        }

        if (frame.Length < SolicitationBytes || frame[12..14] is not [0x86, 0xDD]
            || frame[NextHeaderAt..] is not [Icmp, HopLimit, ..] || frame[IcmpAt..] is not [Solicitation, 0, ..]
            || !addresses.Contains(new IPAddress(frame[62..78])))
        {
            return null;
        }

        // A sender without an address is doing duplicate address detection, and hears only multicast.
        return frame[22..38].ContainsAnyExcept((byte)0)
            ? Advertise(frame[62..78], mac, frame[6..12], frame[22..38], Solicited | Override)
            : Announce(new IPAddress(frame[62..78]), mac);
    }

    private static (ClaimMessage, IPAddress)? ReadMark(ReadOnlySpan<byte> mark, ReadOnlySpan<byte> address) =>
        mark.Length > ClaimMark.Length && mark.StartsWith(ClaimMark)
            ? ((ClaimMessage)mark[ClaimMark.Length], new IPAddress(address))
            : null;

    private static byte[] Advertise(
        ReadOnlySpan<byte> own, ReadOnlySpan<byte> mac, ReadOnlySpan<byte> toMac, ReadOnlySpan<byte> to, byte flags) =>
        IcmpFrame([.. toMac, .. mac], [.. own, .. to], [Advertisement, 0, 0, 0, flags, 0, 0, 0, .. own, 2, 1, .. mac]);

    private static byte[] IcmpFrame(ReadOnlySpan<byte> macs, ReadOnlySpan<byte> addresses, ReadOnlySpan<byte> message)
    {
        byte length = (byte)message.Length;
        byte[] frame = [.. macs, 0x86, 0xDD, 0x60, 0, 0, 0, 0, length, Icmp, HopLimit, .. addresses, .. message];
        // The checksum covers both addresses, the length, the protocol and the message (RFC 8200, section 8.1).
        int sum = length + Icmp;
        for (int at = 22; at < frame.Length; at += 2)
        {
            sum += BinaryPrimitives.ReadUInt16BigEndian(frame.AsSpan(at));
            sum = (sum & 0xFFFF) + (sum >> 16);
        }

        BinaryPrimitives.WriteUInt16BigEndian(frame.AsSpan(IcmpAt + 2), (ushort)(0xFFFF - sum));
        return frame;
    }
}
