using Keelson.EtcdServer.Takeover;
using Keelson.Store;

namespace Keelson.StoreServer.Tests.Takeover;

/// <summary>Ends of etcd's log that a real etcd leaves only by chance. The database has the entries up to 2.</summary>
internal sealed class EtcdLogTests
{
    // Entries as term.index; s marks a snapshot.
    [TestCase("1.1 1.2 1.3 1.4", "1.3 1.4", true)]
    [TestCase("1.1 1.2", "", true)]
    [TestCase("1.2 1.3 1.4 1.5 2.4", "1.3 2.4", true)]
    [TestCase("1.1 1.2 1.3 s2.2", "", true)]
    [TestCase("1.2 1.3 s1.3 1.4", "1.3 1.4", true)]
    [TestCase("1.4 1.5", "1.4 1.5", false)]
    [TestCase("1.2 s1.9", "", false)]
    public void Tail_IsWhatNoLeaderHasReplaced(string records, string tail, bool isComplete)
    {
        EtcdLog log = Read([.. Encode(records), .. new byte[64]]);
        Assert.That(
            string.Join(' ', log.Tail.Select(static entry => $"{entry.Position.Term}.{entry.Position.Index}")),
            Is.EqualTo(tail));
        Assert.That(log.IsComplete, Is.EqualTo(isComplete));
    }

    [Test]
    public void Record_ThatACrashTore_EndsOnlyTheLastFile()
    {
        byte[] file = Encode("1.3 1.4");
        Array.Clear(file, 1536, 512);
        Assert.That(Read(file).End.Index, Is.EqualTo(3));
        Assert.That(Read(file[..^100]).End.Index, Is.EqualTo(3));
        Assert.That(() => Read(file, isLast: false), Throws.TypeOf<StoreDamageException>());
    }

    [Test]
    public void Record_WithAFlippedBit_IsDamage()
    {
        byte[] file = Encode("1.3 1.4");
        file[100] ^= 1;
        Assert.That(() => Read(file), Throws.TypeOf<StoreDamageException>().With.Message.Contains("offset 0"));
    }

    private static EtcdLog Read(byte[] file, bool isLast = true)
    {
        var log = new EtcdLog(applied: 2, savedV2: 0);
        log.Read("0.wal", file, isLast);
        return log;
    }

    private static byte[] Encode(string records)
    {
        uint checksum = 0;
        List<byte> file = [];
        foreach (string record in records.Split(' '))
        {
            byte[] numbers = [.. record.TrimStart('s').Split('.').Select(byte.Parse)];
            // Field 4 has 1,280 bytes, so that an entry covers whole sectors.
            byte[] data = [0x22, 0x80, 0x0A, .. Enumerable.Repeat((byte)7, 1280)];
            file.AddRange(record[0] == 's'
                ? EtcdRecord.Encode(EtcdRecord.Snapshot, [0x08, numbers[1], 0x10, numbers[0]], ref checksum)
                : EtcdRecord.Encode(EtcdRecord.Entry, [0x10, numbers[0], 0x18, numbers[1], .. data], ref checksum));
        }

        return [.. file];
    }
}
