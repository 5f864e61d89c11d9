using Keelson.Rpc.Server;
using Keelson.Rpc.Server.Connections;

namespace Keelson.Rpc.Tests;

/// <summary>Blocks are reused, never have two users at a time, and do not take more memory than allowed.</summary>
public sealed class BlockPoolTests
{
    private const long RoomyBytes = 1L << 40;

    [Test]
    public void Rent_AfterManyWereReturned_UsesThemAgain()
    {
        using var pool = new BlockPool(RoomyBytes, AnswerMemory.Within(0));
        IMemoryOwner<byte>[] first = [.. Enumerable.Range(0, 10_000).Select(_ => pool.Rent())];
        Array.ForEach(first, static block => block.Dispose());
        IMemoryOwner<byte>[] again = [.. Enumerable.Range(0, 10_000).Select(_ => pool.Rent())];
        // Compared by identity, because comparing the content of each with each would take minutes.
        Assert.That(again.ToHashSet(ReferenceEqualityComparer.Instance), Has.Count.EqualTo(first.Length));
        Assert.That(again.Except(first), Is.Empty);
    }

    [Test]
    public void Dispose_Twice_ReturnsItOnce()
    {
        using var pool = new BlockPool(RoomyBytes, AnswerMemory.Within(0));
        IMemoryOwner<byte> block = pool.Rent();
        block.Dispose();
        block.Dispose();
        Assert.That(pool.Rent(), Is.SameAs(block));
        Assert.That(pool.Rent(), Is.Not.SameAs(block));
    }

    [Test]
    public void Return_BeyondItsShareOfTheMemory_IsFreed()
    {
        // A 64th of this memory is one block.
        using var pool = new BlockPool(64 * 4096, AnswerMemory.Within(0));
        IMemoryOwner<byte>[] blocks = [pool.Rent(), pool.Rent()];
        Array.ForEach(blocks, static block => block.Dispose());
        Assert.That(pool.Rent(), Is.SameAs(blocks[0]));
        Assert.That(pool.Rent(), Is.Not.SameAs(blocks[1]));
    }

    [Test]
    public void Rent_MoreThanAreKept_CountsUntilTheyAreReturned()
    {
        AdmissionGate responses = AnswerMemory.Within(0);
        using var pool = new BlockPool(64 * 4096, responses);
        IMemoryOwner<byte>[] blocks = [.. Enumerable.Range(0, 10).Select(_ => pool.Rent())];
        Assert.That(responses.Capacity - responses.Free, Is.EqualTo(9 * 4096), "one block is kept");
        Array.ForEach(blocks, static block => block.Dispose());
        Assert.That(responses.Free, Is.EqualTo(responses.Capacity));
    }
}
