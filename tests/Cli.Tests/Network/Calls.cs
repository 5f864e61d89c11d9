using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Keelson.Cli.Tests.Network;

/// <summary>What a client in a network namespace gets.</summary>
internal static class Calls
{
    public const string Silence = "silence";
    public const string Refused = nameof(SocketError.ConnectionRefused);

    /// <summary>For a call that is made once and must be answered, however busy the machine is.</summary>
    public static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Longer than the second after which a lost SYN is sent again.</summary>
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(1.5);

    public static async Task<Socket> ConnectAsync(
        this NetworkNamespace client, IPEndPoint target, CancellationToken cancellation, SocketType type =
            SocketType.Stream)
    {
        Socket socket = client.Run(() => new Socket(target.AddressFamily, type, ProtocolType.Unspecified));
        try
        {
            await socket.ConnectAsync(target, cancellation);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>The response over TCP, or the name of the error, or <see cref="Silence"/>.</summary>
    public static Task<string> CallAsync(
        this NetworkNamespace client, string address, int port, string request = "", TimeSpan? timeout = null) =>
        TryAsync(timeout ?? CallTimeout, async cancellation =>
        {
            using Socket socket = await client.ConnectAsync(new(IPAddress.Parse(address), port), cancellation);
            await socket.SendAsync(Encoding.UTF8.GetBytes(request), cancellation);
            using var response = new StreamReader(new NetworkStream(socket));
            return await response.ReadToEndAsync(cancellation);
        });

    public static Task<string> GetAsync(
        this NetworkNamespace client, string address, int port, string path, TimeSpan? timeout = null) =>
        client.CallAsync(address, port, $"GET {path} HTTP/1.0\r\n\r\n", timeout);

    /// <summary>The different answers to so many calls that each of a few backends gets one.</summary>
    public static async Task<string[]> CallOftenAsync(
        this NetworkNamespace client, string address, int port, TimeSpan? timeout = null)
    {
        string[] answers =
            await Task.WhenAll(Enumerable.Range(0, 40).Select(_ => client.CallAsync(address, port, timeout: timeout)));
        return [.. answers.Distinct()];
    }

    /// <summary>The response to one more datagram of a flow.</summary>
    public static Task<string> ExchangeAsync(this Socket flow) => TryAsync(CallTimeout, async cancellation =>
    {
        byte[] response = new byte[100];
        await flow.SendAsync(new byte[1], cancellation);
        return Encoding.UTF8.GetString(response, 0, await flow.ReceiveAsync(response, cancellation));
    });

    private static async Task<string> TryAsync(TimeSpan timeout, Func<CancellationToken, Task<string>> call)
    {
        using var ending = new CancellationTokenSource(timeout);
        try
        {
            return await call(ending.Token);
        }
        catch (Exception exception) when (exception is SocketException or IOException or OperationCanceledException)
        {
            return exception.GetBaseException() is SocketException failure && !ending.IsCancellationRequested
                ? $"{failure.SocketErrorCode}" : Silence;
        }
    }
}
