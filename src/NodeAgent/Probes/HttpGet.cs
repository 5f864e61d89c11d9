using System.Diagnostics.CodeAnalysis;
using System.Text;
using Keelson.Base.Net;
using Keelson.Client.Connections;
using Keelson.NodeAgent.Values;
using Keelson.Rpc.Certificates;

namespace Keelson.NodeAgent.Probes;

/// <summary>HTTP requests of probes and hooks (kubernetes, pkg/probe/http).</summary>
[SuppressMessage("Security", "CA5359", Justification = "A probe cannot know the certificate of a container.")]
internal sealed class HttpGet : IDisposable
{
    private const int RedirectsMax = 10;
    private const int BodyBytesMax = 10 << 10;

    private static readonly HTTPHeader[] DefaultHeaders =
    [
        new() { Name = "User-Agent", Value = $"kube-probe/{KubernetesVersion.Newest}" },
        new() { Name = "Accept", Value = "*/*" },
    ];

    private readonly HttpMessageInvoker _client = new(new SocketsHttpHandler
    {
        AllowAutoRedirect = false,
        UseCookies = false,
        RequestHeaderEncodingSelector = static (_, _) => Encoding.UTF8,
        ActivityHeadersPropagator = null,
        MaxResponseHeadersLength = TransportDefaults.ResponseHeaderKibibytesMax,
        // Each probe connects anew: that the server accepts connections is part of the check.
        PooledConnectionLifetime = TimeSpan.Zero,
        SslOptions =
        {
            // By default, .NET would download from the URLs that the pod's certificate names.
            CertificateChainPolicy = new CertificateTrust([]).CreatePolicy(),
            RemoteCertificateValidationCallback = static (_, _, _, _) => true,
        },
    }.DialDirectly());

    public async Task<ProbeAnswer> ProbeAsync(ProbeTarget target, HTTPGetAction get, CancellationToken cancellation)
    {
        if (ContainerPorts.Find(target.Container, get.Port) is null)
        {
            return ProbeErrors.NoSuchPort(get.Port);
        }

        var uri = new Uri(UrlOf(target, get));
        try
        {
            return await FollowAsync(uri, get, cancellation);
        }
        catch (HttpRequestException exception)
        {
            return new(false, ProbeErrors.OfRequest(uri, exception)) { LacksTls = ProbeErrors.LacksTls(exception) };
        }
        catch (IOException exception)
        {
            return new ProbeAnswer(false, exception.Message);
        }
    }

    public void Dispose() => _client.Dispose();

    /// <summary>Hooks have a User-Agent of their own: applications filter out the requests of probes.</summary>
    public static HTTPGetAction ForHook(HTTPGetAction get)
    {
        HTTPGetAction own = get.Clone();
        own.HttpHeaders ??= [];
        if (!own.HttpHeaders.Exists(
            static header => header.Name.Equals("User-Agent", StringComparison.OrdinalIgnoreCase)))
        {
            own.HttpHeaders.Add(new() { Name = "User-Agent", Value = $"kube-lifecycle/{KubernetesVersion.Newest}" });
        }

        return own;
    }

    public static string UrlOf(ProbeTarget target, HTTPGetAction get) =>
        $"{(get.Scheme == "HTTPS" ? "https" : "http")}://{ProbeErrors.AddressOf(target, get.Host, get.Port)}"
        + $"/{get.Path.TrimStart('/')}";

    /// <summary>Follows redirects within the host. One to another host is a success: the container works.</summary>
    private async Task<ProbeAnswer> FollowAsync(Uri uri, HTTPGetAction get, CancellationToken cancellation)
    {
        for (int redirects = 0; redirects < RedirectsMax; redirects++)
        {
            using HttpRequestMessage request = RequestOf(uri, get);
            using HttpResponseMessage response = await _client.SendAsync(request, cancellation);
            Uri? next = response.Headers.Location is { } location ? new Uri(uri, location) : null;
            if ((int)response.StatusCode is not (301 or 302 or 303 or 307 or 308) || next?.Host != uri.Host)
            {
                return await ResultOfAsync(response, cancellation);
            }

            uri = next.Scheme is "http" or "https" ? next
                : throw new HttpRequestException($"unsupported protocol scheme \"{next.Scheme}\"");
        }

        return new ProbeAnswer(false, $"Get \"{uri.PathAndQuery}\": stopped after 10 redirects");
    }

    private static async Task<ProbeAnswer> ResultOfAsync(HttpResponseMessage response, CancellationToken cancellation)
    {
        int code = (int)response.StatusCode;
        if (code is < 300 or >= 400)
        {
            string error = string.Create(CultureInfo.InvariantCulture, $"HTTP probe failed with statuscode: {code}");
            return code is >= 200 and < 300 ? new ProbeAnswer(true) : new(false, error) { WasReached = true };
        }

        byte[] body = new byte[BodyBytesMax];
        await using Stream content = await response.Content.ReadAsStreamAsync(cancellation);
        int length = await content.ReadAtLeastAsync(body, body.Length, throwOnEndOfStream: false, cancellation);
        string text = Encoding.UTF8.GetString(body, 0, length);
        return new ProbeAnswer(true, $"Probe terminated redirects, Response body: {text}");
    }

    /// <summary>A header of the probe replaces the default one, and an empty one removes it.</summary>
    private static HttpRequestMessage RequestOf(Uri uri, HTTPGetAction get)
    {
        List<HTTPHeader> own = get.HttpHeaders ?? [];
        var request = new HttpRequestMessage(HttpMethod.Get, uri);
        foreach (HTTPHeader header in DefaultHeaders
            .Where(usual => !own.Exists(header => header.Name.Equals(usual.Name, StringComparison.OrdinalIgnoreCase)))
            .Concat(own).Where(static header => header.Value.Length > 0)
            .OrderBy(static header => !header.Name.Equals("Host", StringComparison.OrdinalIgnoreCase)))
        {
            var value = LineText.Of(header.Value);
            if (!request.Headers.TryAddWithoutValidation(header.Name, value.Text)
                && !header.Name.Equals("Content-Length", StringComparison.OrdinalIgnoreCase))
            {
                // .NET takes headers such as Content-Type only with a body. Its length is always zero.
                request.Content ??= new ByteArrayContent([]);
                request.Content.Headers.TryAddWithoutValidation(header.Name, value.Text);
            }
        }

        request.Headers.ConnectionClose = true;
        return request;
    }
}
