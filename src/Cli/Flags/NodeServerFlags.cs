using System.CommandLine;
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
        Define.Port<int>("--port", "Where the API server asks for logs and runs programs in containers, with TLS.");

    private readonly Option<string> _address = Define.Flag<string>(
        "--address", "The address of that port; otherwise the node's.")
        .Accepting(ApiAddressFlags.IsAddress, "an IP address");

    private readonly Option<string> _callers = Define.Text(
        "--client-ca-file",
        "",
        "Certificates of the authorities that sign the API server's; without them only tokens are accepted.");

    private readonly Option<string> _certificate =
        Define.Text("--tls-cert-file", "", "The certificate for that port; otherwise one is made at each start.");

    private readonly Option<string> _key = Define.Text("--tls-private-key-file", "", "That certificate's key.");

    public NodeServerFlags()
    {
        _port.DefaultValueFactory = static _ => KubeletEndpoint.DefaultPort;
    }

    public void AddTo(Command command)
    {
        foreach (Option option in (Option[])[_port, _address, _callers, _certificate, _key])
        {
            command.Add(option);
        }
    }

    /// <param name="flags">The values.</param>
    /// <param name="node">The node's name.</param>
    /// <param name="own">The node's address.</param>
    public NodeServerOptions Read(ParseResult flags, string node, IPAddress own)
    {
        string callers = flags.GetRequiredValue(_callers);
        string certificate = flags.GetRequiredValue(_certificate);
        if (certificate.Length > 0 != flags.GetRequiredValue(_key).Length > 0)
        {
            throw new FormatException("--tls-cert-file and --tls-private-key-file belong together");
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
