using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Keelson.Client.Tests.World;

/// <summary>
/// Speaks HTTP/1.1 over TLS on loopback, notes each request line by line, and answers with a namespace. It can be the
/// proxy in front of itself, which asks for a password.
/// </summary>
internal sealed class RecordingServer : IDisposable
{
    private const string Body = """{"kind":"Namespace","apiVersion":"v1"}""";

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly ConcurrentBag<TcpClient> _clients = [];
    private readonly bool _isProxy;

    public RecordingServer(X509Certificate2 certificate, bool isProxy = false)
    {
        Certificate = certificate;
        _isProxy = isProxy;
        _listener.Start();
        _ = AcceptAsync();
    }

    public X509Certificate2 Certificate { get; set; }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>The lines of the last request, and "TLS: " before each fact of its handshake.</summary>
    public IReadOnlyList<string> Last { get; private set; } = [];

    public void Dispose()
    {
        _listener.Dispose();
        foreach (TcpClient client in _clients)
        {
            client.Dispose();
        }
    }

    private static async Task<List<string>> ReadHeadAsync(StreamReader reader)
    {
        List<string> lines = [];
        while (await reader.ReadLineAsync() is { Length: > 0 } line)
        {
            lines.Add(line);
        }

        return lines;
    }

    private static async Task<List<string>> TunnelAsync(Stream stream)
    {
        using var reader = new StreamReader(stream, leaveOpen: true);
        while (await ReadHeadAsync(reader) is [_, ..] head)
        {
            if (head.Any(static line => line.StartsWith("Proxy-Authorization", StringComparison.Ordinal)))
            {
                await stream.WriteAsync("HTTP/1.1 200 OK\r\n\r\n"u8.ToArray());
                return head;
            }

            await stream.WriteAsync(
                "HTTP/1.1 407 Who\r\nProxy-Authenticate: Basic realm=\"a\"\r\nContent-Length: 0\r\n\r\n"u8.ToArray());
        }

        return [];
    }

    private async Task AcceptAsync()
    {
        while (true)
        {
            TcpClient client = await _listener.AcceptTcpClientAsync();
            _clients.Add(client);
            _ = ServeAsync(client.GetStream());
        }
    }

    private async Task ServeAsync(Stream stream)
    {
        List<string> facts = _isProxy ? await TunnelAsync(stream) : [];
        await using var tls = new SslStream(stream);
        await tls.AuthenticateAsServerAsync(new SslServerAuthenticationOptions
        {
            ServerCertificate = Certificate,
            ClientCertificateRequired = true,
            RemoteCertificateValidationCallback = (_, _, chain, errors) =>
            {
                facts.AddRange(chain?.ChainElements.Select(static each => $"TLS: {each.Certificate.Subject}") ?? []);
                // Clients come without a certificate, or with one of a CA that the machine does not know.
                return !errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch);
            },
        });
        facts.Add($"TLS: for {tls.TargetHostName}");
        using var reader = new StreamReader(tls);
        while (await ReadHeadAsync(reader) is [_, ..] head)
        {
            Last = [.. head, .. facts];
            await tls.WriteAsync(
                Encoding.UTF8.GetBytes($"HTTP/1.1 200 OK\r\nContent-Length: {Body.Length}\r\n\r\n{Body}"));
        }
    }
}
