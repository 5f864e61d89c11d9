using System.Net;
using Keelson.ApiServer.Access;
using Keelson.Hosting.Nodes;
using Keelson.NodeAgent;

namespace Keelson.Cli.Flags;

/// <summary>
/// Where a node listens for the API server, and which callers it accepts. The names are those of the kubelet's flags.
/// </summary>
internal sealed class NodeServerFlags
{
    private readonly Option<int> _port =
        Define.Port<int>("--port", "HTTPS port of the kubelet API, for logs and exec.");

    private readonly Option<string> _address = Define.Flag<string>(
        "--address", "IP address to listen on. Defaults to the node's.")
        .Accepting(ApiAddressFlags.IsAddress, "an IP address");

    private readonly Option<string> _callers =
        Define.Text("--client-ca-file", "", "CA bundle for client certificates. If not set, only tokens are accepted.")
            .AsPath(PathKind.FileOrNone);

    private readonly Option<string> _certificate =
        Define.Text("--tls-cert-file", "", "Serving certificate. If not set, one is generated at each start.")
            .AsPath(PathKind.FileOrNone);

    private readonly Option<string> _key =
        Define.Text("--tls-private-key-file", "", "Private key for --tls-cert-file.").AsPath(PathKind.FileOrNone);

    public NodeServerFlags()
    {
        _port.DefaultValueFactory = static _ => KubeletEndpoint.DefaultPort;
    }

    public void AddTo(Command command) =>
        command.AddFlags(HelpGroup.KubeletApi, _port, _address, _callers, _certificate, _key);

    public NodeServerOptions Read(ParseResult flags, string node, IPAddress own)
    {
        string callers = flags.GetRequiredValue(_callers);
        string certificate = flags.GetRequiredValue(_certificate);
        if (certificate.Length > 0 != flags.GetRequiredValue(_key).Length > 0)
        {
            throw new FormatException("--tls-cert-file and --tls-private-key-file must be used together");
        }

        NodeCertificates certificates = certificate.Length > 0
            ? NodeCertificates.Load(certificate, flags.GetRequiredValue(_key), callers, TimeProvider.System)
            : NodeCertificates.Create(node, own, callers, TimeProvider.System);
        IPAddress address = flags.GetValue(_address) is { } text ? ApiAddressFlags.Parse(text) : own;
        return KubeletEndpoint.At(new IPEndPoint(address, flags.GetRequiredValue(_port)), certificates) with
        {
            CurrentFingerprint = () => certificates.Fingerprint,
        };
    }
}
