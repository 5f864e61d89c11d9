using System.Buffers.Binary;

namespace Keelson.ApiServer.Tests.Pipeline;

/// <summary>Goal: a small response over HTTP/2 costs one send, and still has a time limit.</summary>
public sealed class SmallResponseTests
{
    private const byte Data = 0;
    private const byte Reset = 3;

    [Test]
    public async Task Document_ArrivesInOneRecordWithItsEnd()
    {
        await using TestApiServer server = await TestApiServer.StartAsync();
        byte[] record = await RequestUntilAsync(server, windowKiB: 16, Data);
        Assert.That(record[^9..], Is.EqualTo(new byte[] { 0, 0, 0, Data, 1, 0, 0, 0, 1 }));
    }

    [Test]
    public async Task ClientWithoutAWindow_LosesItsStream()
    {
        await using TestApiServer server = await TestApiServer.StartAsync(
            static options => options with { RequestTimeout = TimeSpan.FromMilliseconds(200) });
        byte[] record = await RequestUntilAsync(server, windowKiB: 0, Reset);
        Assert.That(record[^13..^4], Is.EqualTo(new byte[] { 0, 0, 4, Reset, 0, 0, 0, 0, 1 }));
    }

    /// <summary>Asks for /version, and returns the first read that has a frame of this type.</summary>
    private static async Task<byte[]> RequestUntilAsync(TestApiServer server, int windowKiB, byte type)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        await using Stream connection = await server.ConnectAsync(isHttp2: true);
        byte[] settings = [0, 0, 6, 4, 0, 0, 0, 0, 0, 0, 4, 0, 0, (byte)(4 * windowKiB), 0];
        byte[] headers = [0, 0, 15, 1, 5, 0, 0, 0, 1, 0x82, 0x87, 1, 1, (byte)'a', 4, 8, .. "/version"u8];
        await connection.WriteAsync((byte[])[.. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8, .. settings, .. headers]);
        byte[] buffer = new byte[16 << 10];
        while (true)
        {
            int length = await connection.ReadAtLeastAsync(buffer, 1, cancellationToken: limit.Token);
            for (int at = 0; at < length; at += 9 + BinaryPrimitives.ReadUInt16BigEndian(buffer.AsSpan(at + 1)))
            {
                if (buffer[at + 3] == type)
                {
                    return buffer[..length];
                }
            }
        }
    }
}
