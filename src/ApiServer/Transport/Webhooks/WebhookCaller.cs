using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Base.Net;

namespace Keelson.ApiServer.Transport.Webhooks;

/// <summary>
/// Posts reviews to webhooks, for admission and conversion (apiserver, pkg/util/webhook/client.go). Connections are
/// reused.
/// </summary>
/// <param name="storage">Has services and their slices.</param>
/// <param name="random">Chooses among the pods of a service.</param>
internal sealed class WebhookCaller(ObjectStorage storage, RandomNames random, TimeProvider time) : IDisposable
{
    /// <summary>A patch may replace an object of 3 MiB, and is sent in base64.</summary>
    public const int ResponseBytesMax = 8 << 20;

    /// <summary>Upstream's. One client serves all webhooks with the same bundle and user.</summary>
    private const int ClientsMax = 200;

    /// <summary>
    /// How many pods are tried if connecting fails. That is safe, since nothing has been sent to them.
    /// </summary>
    private const int PodsMax = 3;

    private const int RefusalBytesMax = 2048;

    private readonly ConcurrentDictionary<(string Route, WebhookUser? User), HttpMessageInvoker> _clients = new();
    private readonly EndpointCache _endpoints = new(new ServiceLookup(storage), time);

    public Dialer Dialer { get; init; } = Dialer.Direct;

    /// <summary>For webhooks that have a URL; no proxy knows pods.</summary>
    public IWebProxy Proxy { get; init; } = new EnvironmentProxy();

    /// <summary>Never throws: a cancellation is an error too.</summary>
    /// <param name="review">JSON.</param>
    /// <param name="timeout">For everything, from looking for the service to the response's last byte.</param>
    /// <param name="bytesMax">A longer response is an error.</param>
    /// <param name="cancellation">The cancellation of the client's request.</param>
    public async Task<WebhookReply> PostAsync(
        WebhookAddress address,
        ReadOnlyMemory<byte> review,
        TimeSpan timeout,
        int bytesMax,
        CancellationToken cancellation)
    {
        var call = new OutgoingReview(
            address, $"{address.Url}?timeout={Math.Ceiling(timeout.TotalSeconds)}s", review, bytesMax);
        using var limit = new CancellationTokenSource(timeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellation, limit.Token);
        try
        {
            return address.Service is null
                ? await SendAsync(call, new Backend(ClientFor(address), new Uri(call.Url), Host: null), linked.Token)
                : await SendToServiceAsync(call, linked.Token);
        }
        catch (Exception exception) when (
            exception is HttpRequestException or IOException or OperationCanceledException or UriFormatException
                or InvalidDataException)
        {
            _endpoints.Forget(address.Service);
            return limit.IsCancellationRequested ? call.Failed("context deadline exceeded") with { IsTimeout = true }
                : cancellation.IsCancellationRequested ? call.Failed("context canceled")
                : call.Failed(CallErrors.Of(exception));
        }
    }

    public void Dispose()
    {
        foreach (HttpMessageInvoker client in _clients.Values)
        {
            client.Dispose();
        }
    }

    private static async Task<WebhookReply> ReadAsync(
        OutgoingReview call, HttpResponseMessage response, CancellationToken cancellation)
    {
        int code = (int)response.StatusCode;
        if (!response.IsSuccessStatusCode)
        {
            byte[] text = new byte[RefusalBytesMax];
            Stream body = await response.Content.ReadAsStreamAsync(cancellation);
            int length = await body.ReadAtLeastAsync(text, text.Length, throwOnEndOfStream: false, cancellation);
            // client-go shows only a body that is text.
            bool isText =
                response.Content.Headers.ContentType?.MediaType?.StartsWith("text/", StringComparison.Ordinal) ?? true;
            string shown = isText ? Encoding.UTF8.GetString(text, 0, length).Trim() : "unknown";
            string why = CallErrors.MessageIn(text.AsSpan(0, length)) ?? CallErrors.Of(code, shown);
            return new(null, why) { Code = code };
        }

        try
        {
            await response.Content.LoadIntoBufferAsync(call.BytesMax, cancellation);
            return new(await response.Content.ReadAsByteArrayAsync(cancellation)) { Code = code };
        }
        catch (HttpRequestException exception)
            when (exception.HttpRequestError == HttpRequestError.ConfigurationLimitExceeded)
        {
            return call.Failed($"the response is longer than {call.BytesMax} bytes") with { Code = code };
        }
    }

    private async Task<WebhookReply> SendToServiceAsync(OutgoingReview call, CancellationToken cancellation)
    {
        var service = call.Address.Service!;
        var named = new Uri(call.Url);
        for (List<PodAuthority> tried = []; ;)
        {
            ResolvedService? endpoints = await _endpoints.FindAsync(service, cancellation);
            cancellation.ThrowIfCancellationRequested();
            if (endpoints is not { Authorities.Count: > 0 })
            {
                return call.Failed(CallErrors.Of(service, endpoints));
            }

            PodAuthority[] left = endpoints.Authorities.Except(tried).ToArray() is { Length: > 0 } untried
                ? untried
                : [.. endpoints.Authorities];
            tried.Add(left[random.NewNumber() % left.Length]);
            try
            {
                var target = new Uri($"https://{tried[^1]}{named.PathAndQuery}");
                var pod = new Backend(ClientFor(call.Address), target, $"{named.Host}:{service.Port}");
                return await SendAsync(call, pod with { Via = tried[^1].Via }, cancellation);
            }
            catch (HttpRequestException exception)
                when (exception.HttpRequestError == HttpRequestError.ConnectionError && tried.Count < PodsMax)
            {
                _endpoints.Forget(service);
            }
        }
    }

    private static async Task<WebhookReply> SendAsync(
        OutgoingReview call, Backend backend, CancellationToken cancellation)
    {
        using HttpRequestMessage request = backend.CreateRequest(HttpMethod.Post);
        request.Headers.TryAddWithoutValidation("Accept", "application/json, */*");
        request.Headers.TryAddWithoutValidation("User-Agent", "kube-apiserver-admission");
        request.Content = new ReadOnlyMemoryContent(call.Review);
        // Webhooks compare the whole header, so it has no charset.
        request.Content.Headers.ContentType = new MediaTypeHeaderValue("application/json");
        using HttpResponseMessage response = await backend.Client.SendAsync(request, cancellation);
        return await ReadAsync(call, response, cancellation);
    }

    private HttpMessageInvoker ClientFor(WebhookAddress address)
    {
        bool usesProxy = Dialer.Connect is null && address.Service is null;
        var key = ($"{usesProxy} {Convert.ToBase64String(SHA256.HashData(address.CaBundle))}", address.User);
        if (_clients.TryGetValue(key, out HttpMessageInvoker? client))
        {
            return client;
        }

        if (_clients.Count >= ClientsMax)
        {
            // Not disposed, as calls may be under way. Idle connections close after a minute.
            _clients.Clear();
        }

        return _clients.GetOrAdd(key, _ =>
        {
            SocketsHttpHandler pool =
                Dialer.CreatePool(BundleTrust.Apply(address.CaBundle, new())).Through(usesProxy ? Proxy : null);
            pool.AutomaticDecompression = DecompressionMethods.GZip;
            pool.SslOptions.ClientCertificateContext = address.User?.Certificate;
            HttpMessageHandler dialing = Dialer.Wrap(pool);
            return new(WebhookHandler.WithRetries(
                address.User?.Authenticate(dialing) ?? dialing, time, mayLeaveHost: address.User is null));
        });
    }

    private sealed record OutgoingReview(WebhookAddress Address, string Url, ReadOnlyMemory<byte> Review, int BytesMax)
    {
        public WebhookReply Failed(string why) => new(null, $"Post \"{Url}\": {why}");
    }
}
