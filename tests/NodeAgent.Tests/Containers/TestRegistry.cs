using System.Formats.Tar;
using System.Net;
using System.Text;
using System.Text.Json;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Keelson.NodeAgent.Tests.Containers;

/// <summary>A registry of container images on a loopback port, with one image, for one user.</summary>
internal sealed class TestRegistry : IHttpApplication<HttpContext>, IAsyncDisposable
{
    public const string User = "purser";
    public const string Password = "ink:well";

    private readonly HttpServer _server =
        new(new HttpServerOptions { Listen = [ListenAddress.Tcp(new(IPAddress.Loopback, 0))] });

    private readonly Dictionary<string, byte[]> _blobs = new(StringComparer.Ordinal);
    private readonly string _manifest;

    private TestRegistry(string folder)
    {
        string archive = Path.Combine(folder, "pulled.tar");
        TestImage.Write(archive, "pulled", "/bin/sh");
        using (FileStream file = File.OpenRead(archive))
        using (var tar = new TarReader(file))
        {
            while (tar.GetNextEntry(copyData: true) is { } entry)
            {
                using var content = new MemoryStream();
                entry.DataStream!.CopyTo(content);
                _blobs[entry.Name.Replace("blobs/sha256/", "sha256:")] = content.ToArray();
            }
        }

        File.Delete(archive);
        using var index = JsonDocument.Parse(_blobs["index.json"]);
        _manifest = index.RootElement.GetProperty("manifests")[0].GetProperty("digest").GetString()!;
    }

    public int Port => ((IPEndPoint)_server.EndPoints[0]).Port;

    public string Image => $"127.0.0.1:{Port}/fleet/pulled:1";

    /// <param name="folder">For a file that is deleted again.</param>
    public static async Task<TestRegistry> StartAsync(string folder)
    {
        var registry = new TestRegistry(folder);
        await registry._server.StartAsync(registry, CancellationToken.None);
        return registry;
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    HttpContext IHttpApplication<HttpContext>.CreateContext(IFeatureCollection contextFeatures) =>
        new DefaultHttpContext(contextFeatures);

    void IHttpApplication<HttpContext>.DisposeContext(HttpContext context, Exception? exception)
    {
    }

    async Task IHttpApplication<HttpContext>.ProcessRequestAsync(HttpContext context)
    {
        HttpResponse response = context.Response;
        string expected = $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"{User}:{Password}"))}";
        if (context.Request.Headers.Authorization != expected)
        {
            response.StatusCode = 401;
            response.Headers.WWWAuthenticate = "Basic realm=\"fleet\"";
            return;
        }

        string[] path = context.Request.Path.Value!.Split('/', StringSplitOptions.RemoveEmptyEntries);
        string name = path is [.., "manifests", "1"] ? _manifest : path[^1];
        if (path is not ["v2"] && !_blobs.ContainsKey(name))
        {
            response.StatusCode = 404;
            return;
        }

        byte[] content = path is ["v2"] ? [] : _blobs[name];
        bool isManifest = path is [.., "manifests", _];
        response.ContentType = isManifest ? "application/vnd.oci.image.manifest.v1+json" : "application/octet-stream";
        response.Headers["Docker-Content-Digest"] = name;
        response.ContentLength = content.Length;
        if (context.Request.Method != "HEAD")
        {
            await response.Body.WriteAsync(content);
        }
    }
}
