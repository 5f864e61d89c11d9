using System.Buffers.Binary;
using System.Text;
using Keelson.Base.Identity;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Peers;

/// <summary>The first message of a connection: its sender, receiver and lane.</summary>
internal readonly record struct PeerHello(ushort Version, PeerLane Lane, ClusterId Cluster, MemberId From, MemberId To)
{
    /// <summary>Longer than any list of URLs that people write.</summary>
    private const int UrlsBytesMax = 2048;

    // These offsets count from the end of the URLs, where the directory's ID is.
    private const int GenerationOffset = 8;
    private const int TermsLengthOffset = 16;
    private const int TermsOffset = 18;

    /// <summary>
    /// The sender's URLs, separated by commas; empty for requests. A lagging member learns from them how to reach
    /// members that joined later (etcd 3.5, rafthttp: X-PeerURLs).
    /// </summary>
    public string Urls { get; init; } = "";

    /// <summary>The ID of the sender's directory, or 0 if it has none. Null for requests.</summary>
    public ulong? Directory { get; init; }

    /// <summary>The ID of the sender's generation.</summary>
    public ulong Generation { get; init; }

    /// <summary>What the sender knows to be committed. Null for requests.</summary>
    public CommittedTerms? Committed { get; init; }

    /// <summary>Whether a process that need not be a member asks whoever listens.</summary>
    public bool IsAnonymous => Lane == PeerLane.Request && Cluster.Value == 0 && To.Value == 0;

    public byte[] Encode()
    {
        byte[] urls = Encoding.UTF8.GetBytes(Urls ?? "");
        if (urls.Length > UrlsBytesMax)
        {
            urls = [];
        }

        byte[] payload = [.. new byte[PeerFrameLayout.HelloBytes], .. urls, .. EncodeRest()];
        BinaryPrimitives.WriteUInt16LittleEndian(
            payload.AsSpan(PeerFrameLayout.HelloUrlsLengthOffset), (ushort)urls.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(
            payload.AsSpan(PeerFrameLayout.HelloMagicOffset), PeerFrameLayout.HelloMagic);
        BinaryPrimitives.WriteUInt16LittleEndian(payload.AsSpan(PeerFrameLayout.HelloVersionOffset), Version);
        payload[PeerFrameLayout.HelloLaneOffset] = (byte)Lane;
        BinaryPrimitives.WriteUInt64LittleEndian(payload.AsSpan(PeerFrameLayout.HelloClusterOffset), Cluster.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(payload.AsSpan(PeerFrameLayout.HelloFromOffset), From.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(payload.AsSpan(PeerFrameLayout.HelloToOffset), To.Value);
        return payload;
    }

    /// <summary>
    /// False if the frame is not a hello. Later versions may append fields, but the existing ones never move.
    /// </summary>
    public static bool TryRead(PeerFrame frame, out PeerHello hello)
    {
        hello = default;
        ReadOnlySpan<byte> payload = frame.Payload;
        if (frame.Kind != PeerFrameKind.Hello || payload.Length < PeerFrameLayout.HelloBytes
            || BinaryPrimitives.ReadUInt32LittleEndian(payload) != PeerFrameLayout.HelloMagic)
        {
            return false;
        }

        int urls = BinaryPrimitives.ReadUInt16LittleEndian(payload[PeerFrameLayout.HelloUrlsLengthOffset..]);
        if (urls > payload.Length - PeerFrameLayout.HelloBytes)
        {
            return false;
        }

        ReadOnlySpan<byte> rest = payload[(PeerFrameLayout.HelloBytes + urls)..];
        var lane = (PeerLane)payload[PeerFrameLayout.HelloLaneOffset];
        hello = new PeerHello(
            lane != PeerLane.Request && rest.Length < TermsOffset
                ? PeerFrameLayout.RetiredVersion
                : BinaryPrimitives.ReadUInt16LittleEndian(payload[PeerFrameLayout.HelloVersionOffset..]),
            lane,
            new ClusterId(BinaryPrimitives.ReadUInt64LittleEndian(payload[PeerFrameLayout.HelloClusterOffset..])),
            new MemberId(BinaryPrimitives.ReadUInt64LittleEndian(payload[PeerFrameLayout.HelloFromOffset..])),
            new MemberId(BinaryPrimitives.ReadUInt64LittleEndian(payload[PeerFrameLayout.HelloToOffset..])))
        {
            Urls = Encoding.UTF8.GetString(payload.Slice(PeerFrameLayout.HelloBytes, urls)),
            Directory = rest.Length < sizeof(ulong) ? null : BinaryPrimitives.ReadUInt64LittleEndian(rest),
            Generation =
                rest.Length < TermsOffset ? 0 : BinaryPrimitives.ReadUInt64LittleEndian(rest[GenerationOffset..]),
            Committed = ReadCommitted(rest),
        };
        return true;
    }

    /// <summary>Why this member must refuse the hello, if it must.</summary>
    public PeerRefusal Validate(ClusterId cluster, MemberId self) =>
        Version != PeerFrameLayout.ProtocolVersion ? PeerRefusal.Version
        : IsAnonymous ? PeerRefusal.None
        : Cluster != cluster ? PeerRefusal.Cluster
        : To != self ? PeerRefusal.Receiver
        : From == self || From.Value == 0 ? PeerRefusal.Sender
        : !Enum.IsDefined(Lane) ? PeerRefusal.Lane
        : PeerRefusal.None;

    private static CommittedTerms? ReadCommitted(ReadOnlySpan<byte> rest)
    {
        int length = rest.Length < TermsOffset ? 0 : BinaryPrimitives.ReadUInt16LittleEndian(rest[TermsLengthOffset..]);
        return length == 0 || length > rest.Length - TermsOffset
            ? null
            : CommittedTerms.Read(rest.Slice(TermsOffset, length));
    }

    /// <summary>A request in generation 0 has none of these fields.</summary>
    private byte[] EncodeRest()
    {
        byte[] terms = Committed?.Encode() ?? [];
        var rest = new byte[TermsOffset + terms.Length];
        BinaryPrimitives.WriteUInt64LittleEndian(rest, Directory ?? 0);
        BinaryPrimitives.WriteUInt64LittleEndian(rest.AsSpan(GenerationOffset), Generation);
        BinaryPrimitives.WriteUInt16LittleEndian(rest.AsSpan(TermsLengthOffset), (ushort)terms.Length);
        terms.CopyTo(rest, TermsOffset);
        return Lane == PeerLane.Request && Generation == 0 ? [] : rest;
    }
}
