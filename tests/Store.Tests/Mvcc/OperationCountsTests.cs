using Keelson.Store.Mvcc;
using static Keelson.Simulation.Model.Operation;
using Model = Keelson.Simulation.Model;

namespace Keelson.Store.Tests.Mvcc;

/// <summary>The numbers behind etcd's metrics of puts, deletions, ranges and transactions.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class OperationCountsTests : IDisposable
{
    private static readonly Put Plain = new("key", "value");
    private static readonly Put KeepingValue = new("key", "") { IgnoreValue = true };
    private static readonly Put KeepingLease = Plain with { IgnoreLease = true };
    private static readonly Model.Comparison Exists =
        new(Model.ComparisonResult.Greater, Model.ComparisonTarget.Version, "key");

    private readonly BareMachine _store = new();

    public void Dispose() => _store.Dispose();

    [Test]
    public void Put_CountsItsKeyAndTheValueThatIsStored()
    {
        _store.Apply(Plain, KeepingValue);
        OperationCounts counts = _store.Machine.Operations;
        Assert.That((counts.Puts, counts.PutBytes), Is.EqualTo((2L, 16L)));
    }

    [Test]
    public void Put_ThatNeedsThePreviousVersion_IsAlsoARangeAndSoATransaction()
    {
        Assert.That(Count(Plain), Is.EqualTo(new Counted(Puts: 1)));
        foreach (Put put in new[] { KeepingValue, KeepingLease, Plain with { PreviousKeyValue = true } })
        {
            Assert.That(Count(put), Is.EqualTo(new Counted(Puts: 1, Ranges: 1, Transactions: 1)), $"{put}");
        }
    }

    [Test]
    public void DeleteRange_IsOneDeletion_AndARangeIfItReturnsTheKeys()
    {
        _store.Apply(new Put("a", "1"), new Put("b", "1"));
        Assert.That(Count(new DeleteRange("a", "c")), Is.EqualTo(new Counted(Deletions: 1)));
        Assert.That(
            Count(new DeleteRange("a", "c") { PreviousKeyValues = true }),
            Is.EqualTo(new Counted(Deletions: 1, Ranges: 1, Transactions: 1)));
    }

    [Test]
    public void LeaseRevoke_IsADeletionForEachKey()
    {
        _store.Apply(new Model.Operation.LeaseGrant(7, 10));
        _store.Apply(new Put("a", "1") { Lease = 7 }, new Put("b", "1") { Lease = 7 });
        Assert.That(Count(new LeaseRevoke(7)), Is.EqualTo(new Counted(Deletions: 2, Transactions: 1)));
    }

    /// <summary>etcd compares and checks in one transaction of its backend, and then writes in another.</summary>
    [Test]
    public void Txn_CountsItsChecksApartFromItsOperations()
    {
        _store.Apply(Plain);
        Assert.That(Count(new Txn([Exists], [Plain], [])), Is.EqualTo(new Counted(Puts: 1, Ranges: 1)));
        Assert.That(
            Count(new Txn([Exists, Exists], [new Model.Operation.Range("key", ""), Plain], [])),
            Is.EqualTo(new Counted(Puts: 1, Ranges: 3, Transactions: 2)));
    }

    [Test]
    public void Txn_PutThatNeedsItsKey_LooksItUpForTheCheckAndForThePut([Values] bool keepsValue)
    {
        _store.Apply(Plain);
        Assert.That(
            Count(new Txn([], [keepsValue ? KeepingValue : KeepingLease], [])),
            Is.EqualTo(new Counted(Puts: 1, Ranges: 2, Transactions: 1)));
    }

    private Counted Count(Model.Operation operation)
    {
        OperationCounts counts = _store.Machine.Operations;
        var before = new Counted(counts.Puts, counts.Deletions, counts.Ranges, counts.Transactions);
        _store.Apply(operation);
        return new Counted(
            counts.Puts - before.Puts,
            counts.Deletions - before.Deletions,
            counts.Ranges - before.Ranges,
            counts.Transactions - before.Transactions);
    }

    private sealed record Counted(long Puts = 0, long Deletions = 0, long Ranges = 0, long Transactions = 0);
}
