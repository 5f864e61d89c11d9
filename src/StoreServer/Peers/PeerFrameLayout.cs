namespace Keelson.StoreServer.Peers;

/// <summary>
/// Offsets and sizes in the frames between members. A test compares them with the diagrams in docs/formats/peer.md.
/// </summary>
internal static class PeerFrameLayout
{
    public const int PayloadLengthOffset = 0;
    public const int KindOffset = 4;
    public const int ReservedOffset = 5;
    public const int PayloadChecksumOffset = 8;
    public const int HeaderChecksumOffset = 12;
    public const int HeaderBytes = 16;

    public const uint HelloMagic = 0x5245504B;
    public const ushort ProtocolVersion = 1;

    /// <summary>
    /// Never on the wire: the version that is read from a handshake which lacks the fields of release 0.6.0.
    /// </summary>
    public const ushort RetiredVersion = 0;

    public const int HelloMagicOffset = 0;
    public const int HelloVersionOffset = 4;
    public const int HelloLaneOffset = 6;
    public const int HelloReservedOffset = 7;
    public const int HelloClusterOffset = 8;
    public const int HelloFromOffset = 16;
    public const int HelloToOffset = 24;
    public const int HelloUrlsLengthOffset = 32;
    public const int HelloBytes = 34;

    public const int ReplyVersionOffset = 0;
    public const int ReplyReasonOffset = 2;
    public const int ReplyReservedOffset = 4;
    public const int ReplyClusterOffset = 8;
    public const int ReplyMemberOffset = 16;
    public const int ReplyBytes = 24;

    public const int PingStampOffset = 0;
    public const int PingBytes = 8;

    public const int RequestKindOffset = 0;
    public const int RequestBytes = 1;

    public const int ResponseCodeOffset = 0;
    public const int ResponseIndexOffset = 4;
    public const int ResponseBytes = 12;
}
