using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Security.Cryptography;
using System.Text;

namespace Keelson.Support;

/// <summary>
/// The bucket "backups" of an S3 service on loopback. As one with Object Lock, it takes no data without a checksum.
/// </summary>
public sealed class TestBucket : IDisposable
{
    private readonly HttpListener _listener = new();
    private readonly List<byte> _parts = [];

    public TestBucket()
    {
        // No other test has this address.
        int[] address = [127, 9, RandomNumberGenerator.GetInt32(255), RandomNumberGenerator.GetInt32(1, 255)];
        Url = new Uri($"http://{string.Join('.', address)}:29000/");
        _listener.Prefixes.Add($"{Url}");
        _listener.Start();
        _ = Task.Run(ServeAsync);
    }

    public Uri Url { get; }

    public ConcurrentDictionary<string, byte[]> Objects { get; } = [];

    public bool RefusesDeletions { get; set; }

    /// <summary>Gets each request with its body, and may respond in the bucket's place.</summary>
    public Func<HttpListenerContext, byte[], (int, byte[])?> Intercept { get; set; } = static (_, _) => null;

    public int BytesUntilBreak { get; set; } = int.MaxValue;

    public int Downloads { get; private set; }

    public void Dispose() => _listener.Close();

    public static (int Status, byte[] Body) Xml(int status, string text) => (status, Encoding.UTF8.GetBytes(text));

    public static (int Status, byte[] Body) Error(int status, string code, string more = "") =>
        Xml(status, $"<Error><Code>{code}</Code><Message>{code}{more}</Message></Error>");

    private async Task ServeAsync()
    {
        while (_listener.IsListening)
        {
            try
            {
                HttpListenerContext call = await _listener.GetContextAsync();
                using var body = new MemoryStream();
                await call.Request.InputStream.CopyToAsync(body);
                call.Response.Headers["ETag"] = "\"part-1\"";
                (call.Response.StatusCode, byte[] answer) =
                    Intercept(call, body.ToArray()) ?? Answer(call.Request, body.ToArray());
                if (answer.Length > BytesUntilBreak)
                {
                    (call.Response.ContentLength64, call.Response.KeepAlive) = (answer.Length, false);
                    await call.Response.OutputStream.WriteAsync(answer.AsMemory(0, BytesUntilBreak));
                    call.Response.Abort();
                    continue;
                }

                call.Response.Close(answer, willBlock: true);
            }
            catch (Exception exception) when (exception is HttpListenerException or ObjectDisposedException
                or IOException)
            {
                // The client has read enough, or the test is over.
            }
        }
    }

    private (int Status, byte[] Body) List(string prefix)
    {
        IEnumerable<string> found =
            from each in Objects
            where each.Key.StartsWith(prefix, StringComparison.Ordinal)
            let slash = each.Key.IndexOf('/', prefix.Length)
            select slash < 0
                ? $"<Contents><Key>{each.Key}</Key><Size>{each.Value.Length}</Size></Contents>"
                : $"<CommonPrefixes><Prefix>{each.Key[..(slash + 1)]}</Prefix></CommonPrefixes>";
        return Xml(200, $"<ListBucketResult>{string.Concat(found.Distinct())}</ListBucketResult>");
    }

    [SuppressMessage("Security", "CA5351", Justification = "The protocol names it.")]
    private (int Status, byte[] Body) Answer(HttpListenerRequest request, byte[] body)
    {
        string key = request.Url!.LocalPath["/backups".Length..].TrimStart('/');
        switch (request.HttpMethod)
        {
            case "GET" when key.Length == 0:
                return List(request.QueryString["prefix"] ?? "");
            case "GET":
                Downloads++;
                return Objects.TryGetValue(key, out byte[]? content) ? (200, content) : Error(404, "NoSuchKey");
            case "POST" when request.QueryString["uploadId"] is null:
                _parts.Clear();
                return Xml(
                    200, "<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>");
            case "PUT" when request.Headers["Content-MD5"] == Convert.ToBase64String(MD5.HashData(body)):
                if (request.QueryString["uploadId"] is null)
                {
                    Objects[key] = body;
                }
                else
                {
                    _parts.AddRange(body);
                }

                return (200, []);
            case "POST":
                Objects[key] = [.. _parts];
                return Xml(200, "<CompleteMultipartUploadResult><ETag>1</ETag></CompleteMultipartUploadResult>");
            case "DELETE" when !RefusesDeletions:
                Objects.TryRemove(key, out _);
                return (204, []);
            default:
                return Error(request.HttpMethod == "PUT" ? 400 : 403, "Refused");
        }
    }
}
