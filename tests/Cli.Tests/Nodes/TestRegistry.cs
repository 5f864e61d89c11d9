using System.Formats.Tar;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Keelson.Rpc.Certificates;

namespace Keelson.Cli.Tests.Nodes;

/// <summary>A registry on loopback with its own CA and one login. It serves one image under every name.</summary>
internal sealed class TestRegistry : IDisposable
{
    public const string Login = "ann:pass,word:1";

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Dictionary<string, byte[]> _blobs = [];
    private readonly X509Certificate2 _certificate;

    /// <param name="folder">Gets the image's archive and the CA.</param>
    public TestRegistry(string folder)
    {
        TestImage.Write($"{folder}/served.tar", "served", "/bin/sleep", "1000");
        using var tar = new TarReader(File.OpenRead($"{folder}/served.tar"));
        while (tar.GetNextEntry(copyData: true) is { DataStream: MemoryStream content } entry)
        {
            _blobs[Path.GetFileName(entry.Name)] = content.ToArray();
        }

        using var ca = Authority.Create("registry-ca", DateTimeOffset.UtcNow);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        _certificate = ca.Sign(
            new("CN=registry"), Authority.ServerAuthentication, names.Build(), DateTimeOffset.UtcNow, new(9, 0, 0));
        File.WriteAllText(CAFile = $"{folder}/registry-ca.crt", ca.Certificate.ExportCertificatePem());
        _listener.Start();
        _ = AcceptAsync();
    }

    public string Host => $"{_listener.LocalEndpoint}";

    public string CAFile { get; }

    public void Dispose()
    {
        _listener.Dispose();
        _certificate.Dispose();
    }

    private async Task AcceptAsync()
    {
        while (true)
        {
            _ = RespondAsync(await _listener.AcceptSocketAsync());
        }
    }

    private async Task RespondAsync(Socket socket)
    {
        await using var tls = new SslStream(new NetworkStream(socket, ownsSocket: true));
        await tls.AuthenticateAsServerAsync(_certificate);
        using var reader = new StreamReader(tls);
        List<string> head = [];
        while (await reader.ReadLineAsync() is [_, ..] line)
        {
            head.Add(line);
        }

        string path = head[0].Split(' ', '?')[1];
        bool isKnown = head.Contains($"Authorization: Basic {Convert.ToBase64String(Encoding.ASCII.GetBytes(Login))}");
        string digest = path.Contains("/manifests/", StringComparison.Ordinal)
            ? $"{JsonNode.Parse(_blobs["index.json"])!["manifests"]![0]!["digest"]}"
            : path;
        byte[] body = isKnown ? _blobs[digest.Split(':')[^1]] : [];
        await tls.WriteAsync(Encoding.ASCII.GetBytes(
            $"HTTP/1.1 {(isKnown ? "200 OK" : "401 Unauthorized")}\r\nWWW-Authenticate: Basic realm=\"test\"\r\n"
            + "Content-Type: application/vnd.oci.image.manifest.v1+json\r\nConnection: close\r\n"
            + $"Docker-Content-Digest: sha256:{Convert.ToHexStringLower(SHA256.HashData(body))}\r\n"
            + $"Content-Length: {body.Length}\r\n\r\n"));
        await tls.WriteAsync(head[0].StartsWith("HEAD", StringComparison.Ordinal) ? [] : body);
    }
}
