using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store.Requests;

namespace Keelson.Store.Tests.Requests;

public sealed class PlainPutsTests
{
    /// <summary>A field that no decoder knows, which sends a transaction down the general path.</summary>
    private static readonly byte[] UnknownField = [0x78, 0x01];

    [Test]
    public void Next_LengthsOfEverySize_ReadsThePut([Values(0, 1, 127, 128, 16_384, 1 << 21)] int valueBytes)
    {
        byte[] value = new byte[valueBytes];
        new Random(1).NextBytes(value);
        var puts = new PlainPuts(Encode(Operation.Put("a", value)));

        Assert.That(puts.AreAll(), Is.True);
        Assert.That(puts.Next() && puts.Key.SequenceEqual("a"u8) && puts.Value.SequenceEqual(value), Is.True);
        Assert.That(puts.Next(), Is.False);
    }

    [Test]
    public void AreAll_WithAnythingElse_IsFalse()
    {
        byte[][] others =
        [
            [],
            new TxnBuilder().Put("a").Compare("b").Bytes,
            new TxnBuilder().Put("a").Put("b", otherwise: true).Bytes,
            new TxnBuilder().Put("a").Delete("b").Bytes,
            new TxnBuilder().Put("a").Put("").Bytes,
            new TxnBuilder().Put("a").EmptyOperation().Bytes,
            Encode(Operation.Put("a", "1", new PutOptions { ReturnPrevious = true })),
            Encode(Operation.Put("a", "1", new PutOptions { Lease = new LeaseId(1) })),
            [.. UnknownField, .. new TxnBuilder().Put("a").Bytes],
            // A deletion replaces the put in the same oneof.
            Convert.FromHexString("120A12030A01611A030A0161"),
        ];

        Assert.That(others.Where(static txn => new PlainPuts(txn).AreAll()), Is.Empty);
        Assert.That(others.Select(static txn => new PlainPuts(txn).CountDistinct()), Is.All.Zero);
    }

    [Test]
    public void CheckTxn_AnyKeyRepeated_DuplicateKey([Values(2, 127, 128, 300)] int count)
    {
        Operation[] puts = [.. Enumerable.Range(0, count).Select(static key => Operation.Put($"{key * 37}", ""))];
        var limits = new RequestLimits(count + 1);

        Assert.That(RequestValidator.CheckTxn(Encode(puts), limits), Is.EqualTo(StoreError.None));
        Assert.That(
            RequestValidator.CheckTxn(Encode(puts), new RequestLimits(count - 1)),
            Is.EqualTo(StoreError.TooManyOperations));
        Assert.That(
            puts.Select(again => RequestValidator.CheckTxn(Encode([.. puts, again]), limits)),
            Is.All.EqualTo(StoreError.DuplicateKey));
    }

    [Test]
    public void CheckTxn_AnyByteChangedOrCut_AgreesWithTheGeneralPath()
    {
        byte[] txn = Encode(Operation.Put("b", "1"), Operation.Put("a", new byte[130]), Operation.Put("c", ""));
        IEnumerable<byte[]> variants = Enumerable.Range(0, txn.Length).SelectMany(at => Enumerable.Range(0, 256)
            .Select(byte[] (value) => [.. txn[..at], (byte)value, .. txn[(at + 1)..]]).Append(txn[..at]));

        Assert.That(variants.Where(static each => Check(each) != Check([.. UnknownField, .. each])), Is.Empty);
    }

    private static StoreError Check(byte[] txn) => RequestValidator.CheckTxn(txn, RequestLimits.Default);

    private static byte[] Encode(params Operation[] operations)
    {
        var buffer = new ProtoBuffer();
        new Transaction { Then = operations }.Write(buffer);
        return buffer.Written.ToArray();
    }
}
