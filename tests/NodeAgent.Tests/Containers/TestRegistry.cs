using System.Formats.Tar;
using System.Net;
using System.Text;
using System.Text.Json;

namespace Keelson.NodeAgent.Tests.Containers;

/// <summary>A registry of container images on a loopback port, with one image, for one user.</summary>
internal sealed class TestRegistry : IDisposable
{
    public const string User = "purser";
    public const string Password = "ink:well";

    private readonly HttpListener _listener = new();
    private readonly Dictionary<string, byte[]> _blobs = new(StringComparer.Ordinal);
    private readonly string _manifest;
    private readonly Task _running;

    /// <param name="folder">For a file that is deleted again.</param>
    public TestRegistry(string folder)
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
        Port = Random.Shared.Next(20_000, 30_000);
        _listener.Prefixes.Add($"http://127.0.0.1:{Port}/");
        _listener.Start();
        _running = ServeAsync();
    }

    public int Port { get; }

    public string Image => $"127.0.0.1:{Port}/fleet/pulled:1";

    public void Dispose()
    {
        _listener.Close();
        _running.Wait();
    }

    private async Task ServeAsync()
    {
        while (true)
        {
            try
            {
                HttpListenerContext context = await _listener.GetContextAsync();
                Respond(context);
                context.Response.Close();
            }
            catch (Exception exception) when (exception is HttpListenerException or ObjectDisposedException)
            {
                if (!_listener.IsListening)
                {
                    return;
                }
            }
        }
    }

    private void Respond(HttpListenerContext context)
    {
        HttpListenerResponse response = context.Response;
        string expected = $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"{User}:{Password}"))}";
        if (context.Request.Headers["Authorization"] != expected)
        {
            response.StatusCode = 401;
            response.AddHeader("WWW-Authenticate", "Basic realm=\"fleet\"");
            return;
        }

        string[] path = context.Request.Url!.AbsolutePath.Split('/', StringSplitOptions.RemoveEmptyEntries);
        string name = path is [.., "manifests", "1"] ? _manifest : path[^1];
        if (path is not ["v2"] && !_blobs.ContainsKey(name))
        {
            response.StatusCode = 404;
            return;
        }

        byte[] content = path is ["v2"] ? [] : _blobs[name];
        bool isManifest = path is [.., "manifests", _];
        response.ContentType = isManifest ? "application/vnd.oci.image.manifest.v1+json" : "application/octet-stream";
        response.AddHeader("Docker-Content-Digest", name);
        response.ContentLength64 = content.Length;
        if (context.Request.HttpMethod != "HEAD")
        {
            response.OutputStream.Write(content);
        }
    }
}
