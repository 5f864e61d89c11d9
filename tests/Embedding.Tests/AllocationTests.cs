using Keelson.Store;

namespace Keelson.Embedding.Tests;

/// <summary>A blocking call does all of its work on the caller's thread, so that thread's count covers it.</summary>
[NonParallelizable]
public sealed class AllocationTests : StoreFixture
{
    private static readonly Bytes Key = "key";
    private static readonly Bytes Value = new byte[200];

    [Test]
    public void Put_AllocatesOnlyAFewSmallObjects() =>
        Assert.That(MedianBytes(() => Store.Put(Key, Value)), Is.LessThan(450));

    [Test]
    public void Get_AllocatesOnlyItsResult()
    {
        Store.Put(Key, Value);
        Assert.That(MedianBytes(() => Store.Get(Key)), Is.LessThan(Value.Length + 150));
    }

    [Test]
    public void Transact_PutsInAnyOrder_AllocatesOneReferenceEach([Values(1, 37)] int stride)
    {
        var batch = new Transaction
        {
            Then = [.. Enumerable.Range(0, 100).Select(index => Operation.Put($"{index * stride % 100:D2}", Value))],
        };

        Assert.That(MedianBytes(() => Store.Transact(batch)), Is.LessThan(600 + (100 * nint.Size)));
        TransactionResult result = Store.Transact(batch);
        Assert.That((result.Succeeded, result.Revision), Is.EqualTo((true, Store.Revision)));
        Assert.That(result.Results, Is.EqualTo(Enumerable.Repeat(new OperationResult(), 100)));
    }

    /// <summary>The median leaves out the calls that fill a pool or begin a log segment.</summary>
    private static long MedianBytes(Action call)
    {
        long[] bytes = new long[201];
        for (int index = 0; index < bytes.Length; index++)
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            call();
            bytes[index] = GC.GetAllocatedBytesForCurrentThread() - before;
        }

        return bytes.Order().ElementAt(bytes.Length / 2);
    }
}
