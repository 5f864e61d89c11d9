namespace Keelson.Hosting.Local;

/// <summary>
/// Has a master's certificate checked for <see cref="ClusterInfo.ServerName"/>, as nodes do. A certificate cannot list
/// each address that a public name may get. The handler below takes the name from this header, whatever its TLS
/// options say.
/// </summary>
internal sealed class ClusterNameHandler(HttpMessageHandler inner) : DelegatingHandler(inner)
{
    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        request.Headers.Host = ClusterInfo.ServerName;
        return base.SendAsync(request, cancellationToken);
    }
}
