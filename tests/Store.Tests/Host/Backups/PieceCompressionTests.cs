using System.IO.Compression;
using Keelson.Store.Host.Backups;

namespace Keelson.Store.Tests.Host.Backups;

internal sealed class PieceCompressionTests
{
    [TestCase(0, 10, 1, 1)]
    [TestCase(100_000, 9, 85_000, 99_000)]
    [TestCase(1 << 20, 5, 500_000, 800_000)]
    [TestCase(1 << 20, 9, 1 << 20, 1_050_000)]
    [TestCase((1 << 20) - 1, 9, 1 << 20, 1_050_000)]
    [TestCase((1 << 20) + 1, 10, 1 << 20, 1_050_000)]
    public void Write_IsBrotli_AndCompressesWhereThatPays(int length, int randomTenths, int bytesMin, int bytesMax)
    {
        byte[] plain = new byte[length];
        var random = new Random(1);
        for (int start = 0; start < length; start += 1000)
        {
            random.NextBytes(plain.AsSpan(start, Math.Min(100 * randomTenths, length - start)));
        }

        byte[] stream = new byte[PieceCompression.BytesMax(length)];
        int written = PieceCompression.Write(plain, stream);

        byte[] read = new byte[length];
        Assert.That(BrotliDecoder.TryDecompress(stream.AsSpan(0, written), read, out int readLength), Is.True);
        Assert.That(read.AsSpan(0, readLength).SequenceEqual(plain), Is.True);
        Assert.That(written, Is.InRange(bytesMin, bytesMax));
    }
}
