using Keelson.EtcdServer.KeysV2.Nodes;
using Keelson.Fuzz.Driver;

namespace Keelson.Fuzz.Targets;

/// <summary>Nodes and events of the v2 tree as they are stored: what is read is written the same.</summary>
internal sealed class KeysRecordTarget : FuzzTarget
{
    private static readonly V2StoredNode File = new()
    {
        Created = 3,
        Modified = 70_000,
        Value = new V2Value(9, 5),
        Lifetime = new Lifetime(1_700_000_000_000, 1_700_000_000),
    };

    public override string Name => "keysrecord";

    public override int SmokeInputs => 50_000;

    public override Func<bool> Prepare(FuzzInput input) => () =>
    {
        StoredEvent read = StoredEvent.Read(input.Parts[0]);
        byte[] written = read.ToBytes();
        FuzzViolationException.Require(
            StoredEvent.Read(written).ToBytes().AsSpan().SequenceEqual(written), "it changes when it is written");
        return read.Path.Length > 0 && read.Node.Modified > 0;
    };

    protected override IReadOnlyList<FuzzInput> CreateCorpus() =>
    [
        new FuzzInput(new StoredEvent(V2Action.Set, "/a/b", File, null) { Ttl = 5 }.ToBytes()),
        new FuzzInput(new StoredEvent(V2Action.Expire, "/a", new V2StoredNode { Modified = 8, Directory = 4 }, File)
        {
            PreviousTtl = 60,
            IsRefresh = true,
        }.ToBytes()),
    ];
}
