using Keelson.Fuzz.Driver;

namespace Keelson.Fuzz.Targets;

/// <summary>All parsers of external data; add new ones here.</summary>
internal static class FuzzTargets
{
    public static readonly IReadOnlyList<FuzzTarget> All =
    [
        new WireTarget(),
        new BatchTarget(),
        new FrameTarget(),
        new Http2Target(),
        new GrpcTextTarget(),
        new LogTarget(),
        new HistoryStateTarget(),
        new HistorySegmentTarget(isCompressed: false),
        new HistorySegmentTarget(isCompressed: true),
        new HistoryBlockTarget(),
        new TreePageTarget(),
        new RootTarget(),
        new SnapshotTarget(),
        new RaftMessageTarget(),
        new PeerStreamTarget(),
        new StatePieceTarget(),
        new JsonBodyTarget(),
        new YamlBodyTarget(),
        new ProtobufBodyTarget(),
        new PatchTarget(),
        new ManagedFieldsTarget(),
        new SelectorTarget(),
        new ContinueTokenTarget(),
        new AcceptTarget(),
        new RequestPathTarget(),
        new KeysFormTarget(),
        new JsonMessageTarget(),
        new AuthTokenTarget(),
        new ConfigurationTarget(),
        new CertificateTarget(),
        new KeysRecordTarget(),
        new EtcdLogTarget(),
        new DnsTarget(),
        new CelTarget(),
    ];
}
