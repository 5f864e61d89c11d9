using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store.Requests;

namespace Keelson.Store.Host.Local;

/// <summary>What a program says first on each connection.</summary>
internal sealed record LocalHello(LocalAccessMode Access, Revision Revision, Revision CompactRevision)
{
    public const long CurrentVersion = 1;

    private const int VersionField = 1;
    private const int AccessField = 2;
    private const int RevisionField = 3;
    private const int CompactRevisionField = 4;

    public long Version { get; init; } = CurrentVersion;

    public static LocalHello Read(ReadOnlySpan<byte> message) => new(
        (LocalAccessMode)ResponseDecoder.Number(message, AccessField),
        ResponseDecoder.Number(message, RevisionField),
        ResponseDecoder.Number(message, CompactRevisionField))
    {
        Version = ResponseDecoder.Number(message, VersionField),
    };

    public void Write(ProtoBuffer message)
    {
        message.Int64(VersionField, Version);
        message.Int64(AccessField, (long)Access);
        message.Int64(RevisionField, Revision);
        message.Int64(CompactRevisionField, CompactRevision);
    }
}
