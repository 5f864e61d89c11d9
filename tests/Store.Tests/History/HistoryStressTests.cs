using Keelson.Base.Identity;
using Keelson.Base.Memory;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store.History;

namespace Keelson.Store.Tests.History;

[TestFixture(false)]
[TestFixture(true)]
public sealed class HistoryStressTests(bool compresses)
{
    private const int Revisions = 6000;

    /// <summary>
    /// Goal: readers on other threads see every published value complete, while the owner appends and maintenance
    /// checkpoints, trims and evicts. Each value repeats its revision, and sizes and caches are tiny.
    /// </summary>
    [Test]
    public void Readers_WhileOwnerAppendsAndMaintenanceTrims_SeeWholeValues()
    {
        var disk = new SimulatedDisk(new SeededRandom(9));
        using var epochs = new EpochGate();
        using var history = HistoryModel.Open(epochs, disk, HistoryState.Empty, compresses);
        long published = 1;
        Exception? failure = null;
        Thread[] readers =
        [
            Start(seed => ReadAtRandom(history, seed, () => Volatile.Read(ref published))),
            Start(seed => ReadAtRandom(history, seed, () => Volatile.Read(ref published))),
            Start(seed => Follow(history, () => Volatile.Read(ref published))),
        ];
        var host = new HistoryHost(disk);
        for (long main = 2; main <= Revisions && failure is null; main++)
        {
            int size = 16 + (int)(main % 97);
            Fill(history.Append(new ChangeRevision(main, 0), HistoryFlags.None, size), main);
            if (main % 3 == 0 || main == Revisions)
            {
                history.EndBatch(new LogIndex(main), new Term(1), main);
                Volatile.Write(ref published, main);
            }

            if (main % 60 == 0)
            {
                host.Checkpoint(history);
                history.Trim();
            }
        }

        Volatile.Write(ref published, Revisions);
        Array.ForEach(readers, reader => reader.Join());
        Assert.That(failure, Is.Null);

        Thread Start(Action<ulong> body)
        {
            var thread = new Thread(() =>
            {
                try
                {
                    body((ulong)Environment.CurrentManagedThreadId);
                }
                catch (Exception exception)
                {
                    failure = exception;
                }
            });
            thread.Start();
            return thread;
        }
    }

    private static void ReadAtRandom(HistoryStore history, ulong seed, Func<long> published)
    {
        var random = new SeededRandom(seed);
        long upTo;
        do
        {
            upTo = published();
            using EpochPin pin = history.Epochs.Enter();
            var reader = new HistoryReader(history);
            long main = 2;
            for (int count = 0; count < 20 && main <= upTo; count++)
            {
                main += random.Below((int)Math.Max(1, upTo / 20));
                if (main <= upTo)
                {
                    RequireIntact(reader.Read(new ChangeRevision(main, 0)), main);
                    RequireIntact(history.Read(new ChangeRevision(main, 0)), main);
                }
            }
        }
        while (upTo < Revisions);
    }

    private static void Follow(HistoryStore history, Func<long> published)
    {
        var cursor = new HistoryCursor(history);
        cursor.Seek(Revision.First);
        long next = 2;
        while (next <= Revisions)
        {
            using EpochPin pin = history.Epochs.Enter();
            for (int turn = 0; turn < 50 && cursor.TryNext(new Revision(published()), out HistoryFrame frame); turn++)
            {
                Assert.That(frame.Revision.Main, Is.EqualTo(next));
                RequireIntact(frame.KeyValue, next);
                next++;
            }
        }
    }

    private static void Fill(Span<byte> value, long main) => value.Fill((byte)(main % 251));

    private static void RequireIntact(ReadOnlySpan<byte> value, long main)
    {
        bool isIntact = value.Length == 16 + (int)(main % 97)
            && value.IndexOfAnyExcept((byte)(main % 251)) < 0;
        if (!isIntact)
        {
            throw new InvalidOperationException($"revision {main} is torn");
        }
    }
}
