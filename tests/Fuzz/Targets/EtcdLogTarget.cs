using Keelson.Base.Codec;
using Keelson.EtcdServer.Takeover;
using Keelson.Fuzz.Driver;
using Keelson.Store;

namespace Keelson.Fuzz.Targets;

/// <summary>The log files of an etcd whose directory is taken over: they are read, or named as damaged.</summary>
internal sealed class EtcdLogTarget : FuzzTarget
{
    public override string Name => "etcdlog";

    public override int SmokeInputs => 5000;

    public override Func<bool> Prepare(FuzzInput input) => () =>
    {
        var log = new EtcdLog(applied: 0, savedV2: 0);
        try
        {
            log.Read("input", input.Parts[0], isLast: true);
            return log.End.Index > 0;
        }
        catch (StoreDamageException)
        {
            return false;
        }
    };

    protected override IReadOnlyList<FuzzInput> CreateCorpus() =>
        [new FuzzInput([.. Entries(5), .. new byte[16]]), new FuzzInput(Entries(1, 2, 300))];

    private static byte[] Entries(params long[] indexes)
    {
        uint checksum = 0;
        List<byte> file = [];
        foreach (long index in indexes)
        {
            var entry = new ProtoBuffer();
            entry.Int64(2, 1);
            entry.Int64(3, index);
            entry.Bytes(4, "data"u8);
            file.AddRange(EtcdRecord.Encode(EtcdRecord.Entry, entry.Written, ref checksum));
            entry.Release();
        }

        return [.. file];
    }
}
