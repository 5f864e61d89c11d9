using System.Diagnostics;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Text;
using Keelson.Base.Codec;
using Keelson.Bench.Scale.Wire;
using Keelson.Objects;
using Keelson.Objects.MetaV1;

namespace Keelson.Bench.Scale.Clients;

/// <summary>One program's HTTP/2 connection to the API server.</summary>
internal sealed class ApiSession(IPEndPoint server, HttpMessageHandler handler, Traffic traffic) : IDisposable
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CallTimeout = TimeSpan.FromMinutes(1);

    private readonly string _origin = $"https://{server}";
    private readonly HttpMessageInvoker _http = new(handler);

    public ApiSession(IPEndPoint server, SslClientAuthenticationOptions tls, Traffic traffic)
        : this(server, CreateHandler(tls), traffic)
    {
    }

    public WireFormat Format { get; init; } = WireFormat.Protobuf;

    public string UserAgent { get; init; } = "bench-scale";

    public string? ImpersonatedUser { get; init; }

    public Traffic Traffic => traffic;

    /// <summary>
    /// Includes 403, because the node authorizer may learn of a pod later than its node does. A request that the server
    /// finds invalid ends the run.
    /// </summary>
    public static bool IsTransient(Exception error) => error switch
    {
        HttpRequestException { StatusCode: { } code } => (int)code is 403 or 410 or 429 or >= 500,
        _ => error is HttpRequestException or IOException or OperationCanceledException,
    };

    /// <returns>Null if it does not exist.</returns>
    public async Task<T?> GetAsync<T>(string path, CancellationToken stop)
        where T : ApiDocument, IDescribedKind =>
        await CallAsync(HttpMethod.Get, path, null, stop) is { } body ? Format.Decode<T>(body) : null;

    /// <inheritdoc cref="CallAsync"/>
    public Task<byte[]?> WriteAsync(HttpMethod method, string path, ApiDocument value, CancellationToken stop) =>
        CallAsync(method, path, Format.Encode(value), stop);

    /// <inheritdoc cref="CallAsync"/>
    public Task<byte[]?> CreateAsync<T>(string path, string json, CancellationToken stop)
        where T : ApiDocument, IDescribedKind => WriteAsync(HttpMethod.Post, path, WireFormat.Parse<T>(json), stop);

    /// <summary>Repeats the request after transient errors, until the run ends.</summary>
    /// <returns>The response's body; null for 404 and 409.</returns>
    public async Task<byte[]?> CallAsync(HttpMethod method, string path, byte[]? body, CancellationToken stop)
    {
        while (true)
        {
            long began = Stopwatch.GetTimestamp();
            try
            {
                using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stop);
                timeout.CancelAfter(CallTimeout);
                using HttpResponseMessage response = await SendAsync(method, path, body, timeout.Token);
                byte[] content = await response.Content.ReadAsByteArrayAsync(timeout.Token);
                return response.IsSuccessStatusCode ? content
                    : response.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.Conflict ? null
                    : throw ErrorOf(response, content);
            }
            catch (Exception error) when (IsTransient(error) && !stop.IsCancellationRequested)
            {
                traffic.RecordError(path, error);
            }
            finally
            {
                traffic.Calls.RecordSince(began);
            }

            await Task.Delay(RetryDelay * (0.5 + Random.Shared.NextDouble()), stop);
        }
    }

    /// <summary>Reads all pages of a list, in one attempt.</summary>
    /// <param name="query">A path with a query.</param>
    /// <param name="version">The least resource version; null for the newest.</param>
    /// <returns>The list's resource version.</returns>
    public async Task<long> ListAsync(
        string query, long? version, Action<ReadOnlySpan<byte>>? each, CancellationToken stop)
    {
        long began = Stopwatch.GetTimestamp();
        string position = version is null ? "" : $"&resourceVersion={version}";
        PooledBuffer page = new();
        try
        {
            while (true)
            {
                using HttpResponseMessage response = await OpenAsync(query + position, stop);
                Stream body = await response.Content.ReadAsStreamAsync(stop);
                page.Clear();
                while (await body.ReadAsync(page.GetMemory(4096), stop) is > 0 and int count)
                {
                    page.Advance(count);
                }

                (long listed, string next) = Format.ReadList(page.Written, each);
                if (next.Length == 0)
                {
                    return listed;
                }

                position = $"&continue={Uri.EscapeDataString(next)}";
            }
        }
        finally
        {
            page.Release();
            traffic.Lists.RecordSince(began);
        }
    }

    /// <summary>A successful response to a GET, whose body is still to be read.</summary>
    public async Task<HttpResponseMessage> OpenAsync(string path, CancellationToken stop)
    {
        HttpResponseMessage response = await SendAsync(HttpMethod.Get, path, null, stop);
        if (response.IsSuccessStatusCode)
        {
            return response;
        }

        using (response)
        {
            throw ErrorOf(response, await response.Content.ReadAsByteArrayAsync(stop));
        }
    }

    public void Dispose() => _http.Dispose();

    private static SocketsHttpHandler CreateHandler(SslClientAuthenticationOptions tls) => new()
    {
        SslOptions = tls,
        UseProxy = false,
        UseCookies = false,
        AllowAutoRedirect = false,
        ActivityHeadersPropagator = null,
        EnableMultipleHttp2Connections = true,
        InitialHttp2StreamWindowSize = 4 << 20,
        KeepAlivePingDelay = TimeSpan.FromSeconds(30),
        KeepAlivePingTimeout = TimeSpan.FromSeconds(15),
    };

    private static HttpRequestException ErrorOf(HttpResponseMessage response, byte[] body)
    {
        string message = ObjectProtobuf.IsProtobuf(body)
            ? WireFormat.Protobuf.Decode<Status>(body).Message
            : Encoding.UTF8.GetString(body).ReplaceLineEndings(" ");
        return new HttpRequestException($"{(int)response.StatusCode} {message}", null, response.StatusCode);
    }

    private Task<HttpResponseMessage> SendAsync(HttpMethod method, string path, byte[]? body, CancellationToken stop)
    {
        HttpRequestMessage request = new(method, new Uri(_origin + path))
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = body is null ? null : new ByteArrayContent(body),
        };
        request.Content?.Headers.ContentType = new MediaTypeHeaderValue(
            method == HttpMethod.Patch ? "application/strategic-merge-patch+json" : Format.MediaType);
        request.Headers.TryAddWithoutValidation("Accept", Format.MediaType);
        request.Headers.TryAddWithoutValidation("User-Agent", UserAgent);
        if (ImpersonatedUser is not null)
        {
            request.Headers.TryAddWithoutValidation("Impersonate-User", ImpersonatedUser);
        }

        return _http.SendAsync(request, stop);
    }
}
