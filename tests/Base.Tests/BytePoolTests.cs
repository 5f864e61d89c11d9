using Keelson.Base.Codec;

namespace Keelson.Base.Tests;

/// <summary>Goal: in tests, memory that is used after its return does not go unnoticed.</summary>
public sealed class BytePoolTests
{
    [Test]
    public void Return_InATest_OverwritesTheContent()
    {
        byte[] array = BytePool.Rent(100);
        array.AsSpan().Fill(1);
        BytePool.Return(array);
        Assert.That(array, Has.None.EqualTo(1));
    }

    [Test]
    public void Return_Twice_Throws()
    {
        byte[] array = BytePool.Rent(100);
        BytePool.Return(array);
        Assert.That(() => BytePool.Return(array), Throws.TypeOf<InvariantException>());
    }
}
