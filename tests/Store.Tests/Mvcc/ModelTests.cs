using Model = Keelson.Simulation.Model;

namespace Keelson.Store.Tests.Mvcc;

/// <summary>
/// Compares long random sequences with the model, which tests/Compatibility validates with a real etcd. A failure names
/// its operation, and the seed reproduces it.
/// </summary>
[Category("Long")]
public sealed class ModelTests
{
    private const int OperationsPerRun = 2500;

    // The first test uses the same sequences each time, and the second one new ones. FsCheck prints the seed of a
    // failure.
    [Test]
    public void Results_OfFixedSequences_EqualTheModels([Range(1, 8)] int seed) => CompareResponses((ulong)seed);

    [SeededProperty(MaxTest = 10)]
    public void Results_OfRandomSequences_EqualTheModels(ulong seed) => CompareResponses(seed);

    private static void CompareResponses(ulong seed)
    {
        using var run = new ModelRun(seed);
        for (int count = 0; count < OperationsPerRun; count++)
        {
            run.Step();
            if (count % 500 == 0)
            {
                run.Flush();
                run.CompareAll();
            }
        }

        run.Flush();
        run.CompareAll();
    }

    [Test]
    public void Issue18667_ApplyWithoutResponsesAndWithOtherPages_GivesTheSameState([Range(101, 104)] int seed)
    {
        // etcd issue 18667: a member that only applied a request left out what the responding member had refused, and
        // their states differed.
        using var run = new ModelRun((ulong)seed);
        for (int count = 0; count < OperationsPerRun; count++)
        {
            run.Step();
        }

        run.Flush();
        run.FinishDeletions();
        using var follower = DirectEngine.InMemory(splitBytes: 1024);
        foreach ((long time, IReadOnlyList<Model.Operation> operations) in run.Batches)
        {
            follower.ApplyBatch(time, operations, answered: false);
        }

        Assert.That(follower.State.ChainHash, Is.EqualTo(run.Engine.State.ChainHash));
        Assert.That(follower.State.Revision, Is.EqualTo(run.Engine.State.Revision));
        Assert.That(follower.State.Alarms, Is.EqualTo(run.Engine.State.Alarms));
        Assert.That(follower.Changes(1), Is.EqualTo(run.Engine.Changes(1)));
        Assert.That(follower.Verify(), Is.Empty);
    }

    /// <summary>To detach so many keys one by one took longer than to delete keys without leases.</summary>
    [Test]
    public void DeleteRange_OfManyKeysWithLeases_IsWrittenLater([Values(1, 25_000)] int leases)
    {
        const int keys = 25_000;
        using var engine = DirectEngine.InMemory(splitBytes: 2048);
        engine.PostponeFrom(keys);
        for (int id = 1; id <= keys; id++)
        {
            Model.Operation put = new Model.Operation.Put($"{id:d5}", "") { Lease = 1 + (id % leases) };
            engine.ApplyBatch(0, id <= leases ? [new Model.Operation.LeaseGrant(1 + (id % leases), 9), put] : [put]);
        }

        engine.ApplyBatch(0, [new Model.Operation.DeleteRange("\0", "\0")]);
        Assert.That(engine.State.Before, Is.Not.Null);
        Assert.That(engine.State.Keys.IsEmpty);
        engine.WriteDeletions(int.MaxValue);
        Assert.That(engine.State.Before, Is.Null);
        Assert.That(engine.State.LeaseKeys.IsEmpty);
    }

    [Test]
    public void Trim_OfADeletedKeyInStepsOfOneVersion_NeverRevivesIt()
    {
        using var engine = DirectEngine.InMemory(splitBytes: 256);
        var put = new Model.Operation.Put("a", "value");
        engine.ApplyBatch(0, [put, put, put, new Model.Operation.DeleteRange("a", "")]);
        engine.ApplyBatch(0, [new Model.Operation.Put("b", ""), new Model.Operation.Compact(6)]);
        for (int step = 0; step < 8; step++)
        {
            engine.Trim(entriesMax: 1);
            Assert.That(engine.Read(new Model.Operation.Range("a", "")).Count, Is.Zero);
        }

        Assert.That(engine.State.Keys.EntryCount, Is.EqualTo(1), "only key b is left");
    }
}
