using System.Net;
using System.Net.Sockets;
using Keelson.Etcd;
using Keelson.Processes;
using Keelson.Rpc;
using Keelson.Wire;

namespace Keelson.Cli.Tests.Memory;

/// <summary>
/// Goal: clients that send calls without reading responses lose their connections, and other clients are not affected.
/// </summary>
[Category("Native")]
internal sealed class UnreadResponsesTests
{
    private const long LimitBytes = 512L << 20;
    private const int Connections = 4;

    /// <summary>Per connection. The kernel keeps the responses to the first hundred thousand.</summary>
    private const int CallsMax = 300_000;

    private const int CallsTogether = 100;
    private const int WindowBytes = 1 << 30;

    private static readonly TimeSpan TestTimeout = TimeSpan.FromMinutes(2);

    private string _directory = null!;

    [SetUp]
    public void SetUp() => _directory = Directory.CreateTempSubdirectory("keelson-cli-").FullName;

    [TearDown]
    public void TearDown() => Directory.Delete(_directory, recursive: true);

    [TestCase("/etcdserverpb.KV/Put")]
    [TestCase("/etcdserverpb.KV/Range")]
    public async Task Store_ClientsThatNeverRead_LoseTheirConnections_AndOthersAreServed(string path)
    {
        using var limit = MemoryLimit.Create(LimitBytes);
        await using var store = new LimitedStore(limit, _directory);
        await store.StartAsync();
        Task<bool>[] floods = [.. Enumerable.Range(0, Connections).Select(_ => IsClosedAsync(store.Address, path))];
        bool[] areClosed = await Task.WhenAll(floods).WaitAsync(TestTimeout);
        Assert.That(areClosed, Has.Some.True, store.Text);

        RpcResult<PutReply> put = await store.Client.PutAsync(
            new PutCommand("after"u8.ToArray(), "the flood"u8.ToArray()), CancellationToken.None);
        Assert.That(put.Status, Is.EqualTo(RpcStatus.OK), store.Text);
        Assert.That(limit.KillsCount, Is.Zero);
        await store.StopAsync();
    }

    /// <summary>Sends calls without reading; true if the server closes the connection.</summary>
    private static async Task<bool> IsClosedAsync(Uri server, string path)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Parse(server.Host), server.Port);
        // HTTP/2 flow control does not limit the responses; only the socket does.
        await SendAsync(
            socket,
            [
                .. Frame.Preface, .. Frame.Write(FrameType.Settings, 0, 0, []),
                .. Frame.Write(FrameType.WindowUpdate, 0, WindowBytes),
            ]);
        // The key "k", which is the first field of both request types.
        byte[] body = Frame.Message([0x0a, 1, (byte)'k']);
        try
        {
            for (int call = 0; call < CallsMax; call += CallsTogether)
            {
                await SendAsync(
                    socket,
                    [
                        .. Enumerable.Range(call, CallsTogether).SelectMany(number => (byte[])
                        [
                            .. Frame.Call((2 * number) + 1, path),
                            .. Frame.Write(FrameType.Data, Frame.EndStream, (2 * number) + 1, body),
                        ]),
                    ]);
            }
        }
        catch (SocketException)
        {
            return true;
        }

        return false;
    }

    private static async Task SendAsync(Socket socket, byte[] bytes)
    {
        for (int sent = 0; sent < bytes.Length;)
        {
            sent += await socket.SendAsync(bytes.AsMemory(sent));
        }
    }
}
