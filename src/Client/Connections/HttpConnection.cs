using System.Net;
using System.Net.Http.Headers;
using System.Runtime.CompilerServices;
using Keelson.Client.Elections;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Tables;

namespace Keelson.Client.Connections;

/// <summary>An API server that is reached over HTTP/2, with JSON.</summary>
/// <param name="http">Sends requests, with the user's credentials.</param>
/// <param name="address">The server's. A path in it comes before that of each request.</param>
/// <param name="userAgent">Names the program in the server's logs and in managed fields.</param>
internal sealed class HttpConnection(HttpMessageInvoker http, Uri address, string userAgent) : IApiConnection
{
    private const string Json = "application/json";

    private readonly string _root = address.GetLeftPart(UriPartial.Path).TrimEnd('/');

    /// <summary>Connects to a server that may be busy: a request is sent again when the server asks for that.</summary>
    /// <param name="handler">Sends requests, with the user's credentials.</param>
    /// <param name="address">The server's. A path in it comes before that of each request.</param>
    /// <param name="userAgent">Names the program in the server's logs and in managed fields.</param>
    /// <param name="time">For retry delays.</param>
    public static HttpConnection Over(
        HttpMessageHandler handler, Uri address, string userAgent, TimeProvider time) =>
        new(new HttpMessageInvoker(new RetryAfterHandler(time, handler)), address, userAgent);

    public async Task<ApiDocument> SendAsync(ApiRequest request, CancellationToken cancellation)
    {
        using HttpRequestMessage message = Create(
            MethodOf(request.Verb), RequestUri.Of(request), AcceptHeader.Of(request.Answer ?? request.Kind));
        message.Content = BodyOf(request);
        if (request.Term is { } term)
        {
            HeaderValue.Set(message.Headers, LeaseTerm.Header, HeaderValue.Of(term.ToString()));
        }

        using HttpResponseMessage response = await http.SendAsync(message, cancellation);
        var body = new PooledBuffer();
        try
        {
            await ReadAsync(response, body, cancellation);
            return Decode(request, body.Written);
        }
        finally
        {
            body.Release();
        }
    }

    public async Task<ObjectList<KubernetesObject>> ListAsync(ListRequest request, CancellationToken cancellation)
    {
        using HttpRequestMessage message = Create(
            HttpMethod.Get, RequestUri.Of(request, isWatch: false), AcceptHeader.OfList(request.Kind));
        using HttpResponseMessage response = await http.SendAsync(message, cancellation);
        var body = new PooledBuffer();
        try
        {
            await ReadAsync(response, body, cancellation);
            return TolerantDecoder.ReadList(request.Kind, body.Written, request.Decoding);
        }
        finally
        {
            body.Release();
        }
    }

    public async IAsyncEnumerable<WatchEvent<KubernetesObject>> WatchAsync(
        ListRequest request, [EnumeratorCancellation] CancellationToken cancellation)
    {
        using HttpRequestMessage message = Create(
            HttpMethod.Get, RequestUri.Of(request, isWatch: true), AcceptHeader.Of(request.Kind));
        using HttpResponseMessage response = await http.SendAsync(message, cancellation);
        if (!response.IsSuccessStatusCode)
        {
            var body = new PooledBuffer();
            await ReadAsync(response, body, cancellation);
        }

        await using Stream stream = await response.Content.ReadAsStreamAsync(cancellation);
        await foreach (WatchEvent<KubernetesObject> next in WatchDecoder.ReadAsync(request, stream, cancellation))
        {
            yield return next;
        }
    }

    /// <summary>
    /// Begins to get a path that has no kind. The caller reads the body, and disposes of the response.
    /// </summary>
    /// <exception cref="ApiException">The response is an error.</exception>
    internal async Task<HttpResponseMessage> OpenAsync(string path, CancellationToken cancellation, string form = Json)
    {
        using HttpRequestMessage message = Create(HttpMethod.Get, path, form);
        HttpResponseMessage response = await http.SendAsync(message, cancellation);
        if (!response.IsSuccessStatusCode)
        {
            using (response)
            {
                await ReadAsync(response, new PooledBuffer(), cancellation);
            }
        }

        return response;
    }

    private static HttpMethod MethodOf(ApiVerb verb) => verb switch
    {
        ApiVerb.Get => HttpMethod.Get,
        ApiVerb.Create => HttpMethod.Post,
        ApiVerb.Update => HttpMethod.Put,
        ApiVerb.Patch => HttpMethod.Patch,
        _ => HttpMethod.Delete,
    };

    private static HttpContent? BodyOf(ApiRequest request)
    {
        HttpContent? content = request switch
        {
            { Verb: ApiVerb.Patch } => new ReadOnlyMemoryContent(request.Patch),
            { Body: KubernetesObject value and IFieldValues } when !value.Kind.HasJsonByHand =>
                new DocumentContent(value),
            { Body: { } value } => new ReadOnlyMemoryContent(ObjectJson.ToBytes(value)),
            _ => null,
        };
        content?.Headers.ContentType =
            new MediaTypeHeaderValue(request.Verb == ApiVerb.Patch ? ContentTypeOf(request.PatchType) : Json);
        return content;
    }

    private static string ContentTypeOf(PatchType type) => type switch
    {
        PatchType.Merge => "application/merge-patch+json",
        PatchType.StrategicMerge => "application/strategic-merge-patch+json",
        PatchType.Apply => "application/apply-patch+yaml",
        _ => "application/json-patch+json",
    };

    /// <summary>A deletion is answered with the object or with a Status.</summary>
    private static ApiDocument Decode(ApiRequest request, ReadOnlySpan<byte> body) =>
        TypeMeta.Read(body).Kind == Status.Definition.Name ? ObjectJson.Read(Status.Definition, body)
        : request.IgnoresResponse ? ObjectJson.ReadMetadataOnly(request.Answer ?? request.Kind, body)
        : ObjectJson.Read(request.Answer ?? request.Kind, body);

    /// <summary>Reads the whole response.</summary>
    /// <exception cref="ApiException">The response is an error.</exception>
    private static async Task ReadAsync(HttpResponseMessage response, PooledBuffer body, CancellationToken cancellation)
    {
        await using Stream stream = await response.Content.ReadAsStreamAsync(cancellation);
        int count;
        while ((count = await stream.ReadAsync(body.GetMemory(), cancellation)) > 0)
        {
            body.Advance(count);
        }

        if (!response.IsSuccessStatusCode)
        {
            throw new ApiException(ErrorOf(response, body.Written));
        }
    }

    private static Status ErrorOf(HttpResponseMessage response, ReadOnlySpan<byte> body)
    {
        int code = (int)response.StatusCode;
        Status status = response.Content.Headers.ContentType?.MediaType == Json
            ? (Status)ObjectJson.Read(Status.Definition, body)
            : new Status { Message = System.Text.Encoding.UTF8.GetString(body).Trim() };
        status.Code = code;
        if (response.Headers.RetryAfter?.Delta is { } delay && status.Details is not { RetryAfterSeconds: > 0 })
        {
            status.Details ??= new StatusDetails();
            status.Details.RetryAfterSeconds = (int)delay.TotalSeconds;
        }

        return status;
    }

    private HttpRequestMessage Create(HttpMethod method, string path, string form)
    {
        var message = new HttpRequestMessage(method, new Uri($"{_root}/{path.TrimStart('/')}"))
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionOrLower,
        };
        message.Headers.TryAddWithoutValidation("Accept", form);
        message.Headers.TryAddWithoutValidation("User-Agent", userAgent);
        return message;
    }
}
