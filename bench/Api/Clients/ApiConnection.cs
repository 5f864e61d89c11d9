using System.Buffers;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;

namespace Keelson.Bench.Api.Clients;

/// <summary>
/// An HTTP/2 connection to an API server, over TLS, for concurrent requests. Responses are counted but not parsed.
/// </summary>
internal sealed class ApiConnection : IDisposable
{
    /// <summary>A large window, because updating it often costs both sides.</summary>
    private const int WindowBytes = 8 << 20;

    private const int BufferBytes = 64 << 10;

    private readonly Uri _address;
    private readonly string _token;
    private readonly HttpMessageInvoker _http;

    public ApiConnection(Uri address, SslClientAuthenticationOptions tls, string token)
    {
        _address = address;
        _token = token;
        _http = new HttpMessageInvoker(
            new SocketsHttpHandler
            {
                SslOptions = tls,
                InitialHttp2StreamWindowSize = WindowBytes,
                AutomaticDecompression = DecompressionMethods.None,
                UseProxy = false,
                UseCookies = false,
            },
            disposeHandler: true);
    }

    /// <summary>Returns the response after its headers.</summary>
    /// <exception cref="HttpRequestException">The server refused the request; the message has its response.</exception>
    public async Task<HttpResponseMessage> OpenAsync(ApiRequest request, CancellationToken cancellation = default)
    {
        using HttpRequestMessage message = ToMessage(request);
        HttpResponseMessage response = await _http.SendAsync(message, cancellation);
        if (response.IsSuccessStatusCode)
        {
            return response;
        }

        using (response)
        {
            throw new HttpRequestException(
                $"{request.Method} {request.Path}: {await response.Content.ReadAsStringAsync(cancellation)}",
                inner: null,
                response.StatusCode);
        }
    }

    /// <summary>Reads the whole response and returns its length.</summary>
    public async Task<long> SendAsync(ApiRequest request)
    {
        using HttpResponseMessage response = await OpenAsync(request);
        await using Stream content = await response.Content.ReadAsStreamAsync();
        byte[] buffer = ArrayPool<byte>.Shared.Rent(BufferBytes);
        long bytes = 0;
        int read;
        do
        {
            read = await content.ReadAsync(buffer);
            bytes += read;
        }
        while (read > 0);
        ArrayPool<byte>.Shared.Return(buffer);
        return bytes;
    }

    /// <summary>The whole response.</summary>
    public async Task<byte[]> ReadAsync(ApiRequest request)
    {
        using HttpResponseMessage response = await OpenAsync(request);
        return await response.Content.ReadAsByteArrayAsync();
    }

    public void Dispose() => _http.Dispose();

    private HttpRequestMessage ToMessage(ApiRequest request)
    {
        HttpRequestMessage message = new(new HttpMethod(request.Method), new Uri(_address, request.Path))
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        message.Headers.TryAddWithoutValidation("Accept", request.Accept);
        message.Headers.TryAddWithoutValidation("Accept-Encoding", "identity");
        message.Headers.TryAddWithoutValidation("Authorization", $"Bearer {_token}");
        if (!request.Body.IsEmpty)
        {
            message.Content = new ReadOnlyMemoryContent(request.Body);
            message.Content.Headers.ContentType = new MediaTypeHeaderValue(request.ContentType);
        }

        return message;
    }
}
