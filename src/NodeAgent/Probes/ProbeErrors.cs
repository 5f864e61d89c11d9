using System.Net.Sockets;
using System.Security.Authentication;
using Keelson.NodeAgent.Values;

namespace Keelson.NodeAgent.Probes;

/// <summary>What went wrong with a probe, in the kubelet's words, which people search for (pkg/probe).</summary>
internal static class ProbeErrors
{
    /// <summary>.NET has no code for a response that is not TLS, and reads its first bytes as a length.</summary>
    public static bool LacksTls(HttpRequestException error) =>
        error.InnerException is AuthenticationException { InnerException: null };

    public static string AddressOf(string host, int? port) =>
        string.Create(CultureInfo.InvariantCulture, $"{HostName.Of(host).ToAuthority()}:{port}");

    public static ProbeAnswer NoSuchPort(IntOrString port) =>
        new(false, $"strconv.Atoi: parsing \"{port.Text}\": invalid syntax") { IsUnknown = true };

    public static string OfDial(string address, SocketException error) => $"dial tcp {address}: " + error switch
    {
        { SocketErrorCode: SocketError.ConnectionRefused } => "connect: connection refused",
        { SocketErrorCode: SocketError.HostUnreachable } => "connect: no route to host",
        { SocketErrorCode: SocketError.NetworkUnreachable } => "connect: network is unreachable",
        _ => error.Message,
    };

    public static string OfRequest(Uri uri, HttpRequestException error) => $"Get \"{uri.AbsoluteUri}\": " + error switch
    {
        { HttpRequestError: HttpRequestError.ConnectionError, InnerException: SocketException cause } =>
            OfDial(AddressOf(uri.IdnHost, uri.Port), cause),
        { HttpRequestError: HttpRequestError.ResponseEnded } => "EOF",
        _ when LacksTls(error) => "http: server gave HTTP response to HTTPS client",
        _ => error.GetBaseException().Message,
    };

    public static string OfTimeout(ProbeTarget target, Probe probe)
    {
        string time = string.Create(CultureInfo.InvariantCulture, $"{probe.TimeoutSeconds}s");
        return probe switch
        {
            { HttpGet: { } get } => $"Get \"{HttpGet.UrlOf(target, get)}\": context deadline exceeded "
                + "(Client.Timeout exceeded while awaiting headers)",
            { TcpSocket: { } tcp } => $"dial tcp {AddressOf(target, tcp.Host, tcp.Port)}: i/o timeout",
            { Grpc: not null } => $"timeout: health rpc did not complete within {time}",
            _ => $"command timed out: \"{string.Join(' ', probe.Exec?.Command ?? [])}\" timed out after {time}",
        };
    }

    /// <summary>The host that a probe names, or the pod.</summary>
    public static string AddressOf(ProbeTarget target, string host, IntOrString port) =>
        AddressOf(host.Length > 0 ? host : target.Address, ContainerPorts.Find(target.Container, port));
}
