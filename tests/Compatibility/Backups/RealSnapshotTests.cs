using Keelson.Base.Identity;
using Keelson.Compatibility.Grpc;
using Keelson.Compatibility.Processes;
using Keelson.Simulation;
using Keelson.Store.SnapshotFiles;

namespace Keelson.Compatibility.Backups;

/// <summary>Backups written by the real etcd, read by us.</summary>
public sealed class RealSnapshotTests
{
    private const int Rounds = 10;
    private const int StepsPerRound = 12;
    private const int RevisionsPerRound = 4;

    // Goal: HashKV equals etcd's. Only revisions above the compact revision are compared: for the compact revision
    // itself etcd may return a hash that it computed during the compaction, over versions that are gone.
    [TestCase(1ul)]
    [TestCase(2ul)]
    [TestCase(3ul)]
    public async Task HashKV_OverRandomHistories_EqualsEtcds(ulong seed)
    {
        using EtcdProcess etcd = EtcdProcess.StartNew();
        using var connection = new EtcdConnection(etcd.Endpoint);
        var random = new SeededRandom(seed);
        var history = new RandomHistory(connection, random);
        for (int round = 0; round < Rounds; round++)
        {
            for (int step = 0; step < StepsPerRound; step++)
            {
                await history.StepAsync();
            }

            using BackupFile file = Save(etcd, $"round-{round}");
            var snapshot = new SnapshotReader(file, "backup");
            snapshot.VerifyTrailer();
            Assert.That(snapshot.ReadCompactRevision(), Is.EqualTo(new Revision(history.CompactRevision)));
            foreach (long revision in Choose(history, random))
            {
                uint expected = await connection.HashKVAsync(revision);
                Assert.That(
                    SnapshotHash.Compute(snapshot, new Revision(revision)),
                    Is.EqualTo(expected),
                    () => $"round {round}, revision {revision} of {history.Revision}, "
                        + $"compact revision {history.CompactRevision}");
            }
        }
    }

    private static IEnumerable<long> Choose(RandomHistory history, SeededRandom random)
    {
        long first = Math.Max(history.CompactRevision + 1, 1);
        if (first > history.Revision)
        {
            return [];
        }

        return Enumerable.Range(0, RevisionsPerRound)
            .Select(_ => first + (long)(random.Next() % (ulong)(history.Revision - first + 1)))
            .Append(history.Revision);
    }

    private static BackupFile Save(EtcdProcess etcd, string name)
    {
        string path = Path.Combine(etcd.Directory, name);
        etcd.Etcdctl("snapshot", "save", path).RequireSuccess();
        return new BackupFile(path);
    }
}
