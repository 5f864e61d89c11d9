using System.Buffers;
using Keelson.Simulation;
using Keelson.Store.Tree;

namespace Keelson.Store.Tests.Tree;

public sealed class ByteDeltaTests
{
    [SeededProperty(MaxTest = 500)]
    public void Apply_OfAnyEdits_GivesTheTarget(ulong seed)
    {
        var random = new SeededRandom(seed);
        // Few distinct bytes make many matches in the wrong place.
        int distinct = random.Below(2) == 0 ? 2 : 256;
        byte[] source = Draw(random, random.Below(600), distinct);
        List<byte> target = [.. source];
        for (int edits = random.Below(8); edits > 0; edits--)
        {
            int at = random.Below(target.Count + 1);
            target.RemoveRange(at, Math.Min(random.Below(30), target.Count - at));
            target.InsertRange(at, Draw(random, random.Below(30), distinct));
        }

        Assert.That(Apply(source, Encode(source, [.. target])), Is.EqualTo(target));
    }

    [Test]
    public void Encode_OfAnInsertionAndAChangedByte_HasTheseBytes()
    {
        byte[] source = "the very quick brown fox jumps over the lazy dog at noon"u8.ToArray();
        byte[] target = "the very quick red brown fox jumps over the hazy dog at noon"u8.ToArray();

        // 60 bytes: none new, copy 15; "red " is new, copy 25 from 4 earlier; "h" is new, copy 15 likewise.
        Assert.That(
            Convert.ToHexString(Encode(source, target)), Is.EqualTo("3C" + "000F00" + "04726564201907" + "01680F00"));
    }

    [Test]
    public void Encode_OfASourceThatIsRepeatedOften_CanBeApplied()
    {
        byte[] source = Draw(new SeededRandom(1), 100, 256);
        byte[] target = [.. Enumerable.Repeat(source, 100).SelectMany(static each => each)];
        Assert.That(Apply(source, Encode(source, target)), Is.EqualTo(target));
    }

    [SeededProperty(MaxTest = 1000)]
    public void Apply_OfADamagedDelta_FailsOrFillsABoundedResult(ulong seed)
    {
        var random = new SeededRandom(seed);
        byte[] source = Draw(random, 200, 256);
        byte[] delta = Encode(source, [.. source[..50], 1, 2, 3, .. source[70..]]);
        delta[random.Below(delta.Length)] = (byte)random.Below(256);
        Assert.That(Apply(source, delta[..^random.Below(2)])?.Length, Is.Null.Or.LessThan(250));
    }

    [Test]
    public void Patch_OnAnotherImage_IsRefused()
    {
        byte[] image = Draw(new SeededRandom(1), 200, 256);
        byte[] patch = PagePatch.Create(image, [.. image, 7], new ArrayBufferWriter<byte>()).ToArray();
        var page = new byte[201];
        Assert.That(PagePatch.TryApply(image, patch, page), Is.True);

        image[100] ^= 1;
        Assert.That(PagePatch.TryApply(image, patch, page), Is.False);
    }

    private static byte[] Draw(SeededRandom random, int length, int distinct) =>
        [.. Enumerable.Range(0, length).Select(_ => (byte)random.Below(distinct))];

    private static byte[] Encode(byte[] source, byte[] target)
    {
        var delta = new ArrayBufferWriter<byte>();
        ByteDelta.Encode(source, target, delta);
        return delta.WrittenSpan.ToArray();
    }

    private static byte[]? Apply(byte[] source, byte[] delta)
    {
        if (!ByteDelta.TryMeasure(source, delta, out int length))
        {
            return null;
        }

        var result = new byte[length];
        return ByteDelta.TryApply(source, delta, result) ? result : null;
    }
}
