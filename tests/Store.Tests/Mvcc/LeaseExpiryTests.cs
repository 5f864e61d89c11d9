using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;
using static Keelson.Simulation.Model.Operation;
using Model = Keelson.Simulation.Model;

namespace Keelson.Store.Tests.Mvcc;

/// <summary>How many of the leases that are due one batch expires.</summary>
public sealed class LeaseExpiryTests
{
    [Test]
    public void Batch_ThatHasDeletedEnoughKeys_LeavesFurtherLeasesToTheNext()
    {
        using var store = new BareMachine();

        // The limit is the same for a postponed deletion, which takes less time.
        store.Machine.PostponeFrom(1000);
        store.Apply(new Model.Operation.LeaseGrant(1, 10), new Model.Operation.LeaseGrant(2, 11));
        var puts = new ProtoBuffer();
        var options = new PutOptions { Lease = new LeaseId(1) };
        for (int key = 0; key < LeaseApplier.ExpiredKeysPerBatchMax; key++)
        {
            byte[] name = [(byte)(key / 256), (byte)(key % 256)];
            RequestEncoder.PutOperation(puts, TxnRequest.SuccessField, name, [], options);
        }

        store.Apply(RequestKind.Txn, puts.Written);
        store.Time = 11_000;
        store.Apply();
        Assert.That(store.Machine.ExpiredLeases, Is.EqualTo(1));
        store.Apply();
        Assert.That((store.Machine.ExpiredLeases, store.State.Leases.EntryCount), Is.EqualTo((2L, 0L)));
    }

    [Test]
    public void Restore_ThatEndsBetweenTwoExpiries_KeepsTheSecondLease()
    {
        using var store = new BareMachine(lastRevision: 4);
        store.Apply(new Model.Operation.LeaseGrant(1, 10), new Put("a", "1") { Lease = 1 });
        store.Apply(new Model.Operation.LeaseGrant(2, 11), new Put("b", "1") { Lease = 2 });
        store.Time = 11_000;
        store.Apply();
        Assert.That(store.Machine.ExpiredLeases, Is.EqualTo(1));
        Assert.That((store.State.Revision.Value, store.State.Keys.LiveCount), Is.EqualTo((4L, 1L)));
    }
}
