using Keelson.Hosting.Stores;
using Keelson.Rpc.Certificates;

namespace Keelson.Cli.Flags;

/// <summary>The flags for an external store. The names for TLS are kube-apiserver's.</summary>
/// <param name="servers">The command's option for the members.</param>
internal sealed class RemoteStoreFlags(Option<string> servers)
{
    private readonly Option<string> _servers =
        servers.Accepting(StoreEndpoints.AreValid, StoreEndpoints.Expected).Shared(FlagSharing.Masters);

    private readonly Option<string?> _caFile = Define.File(
        FlagNames.StoreCAFile, "CA bundle for verifying the external store.")
        .Shared(FlagSharing.CopiedFile);

    private readonly Option<string?> _certificate = Define.File(
        FlagNames.StoreCertificateFile, "Client certificate for the external store.")
        .Shared(FlagSharing.CopiedFile);

    private readonly Option<string?> _key =
        Define.File(FlagNames.StoreKeyFile, "Private key for --etcd-certfile.").Shared(FlagSharing.CopiedFile);

    public string Name => _servers.Name;

    public void AddTo(Command command, HelpGroup groupOfServers)
    {
        command.AddFlags(groupOfServers, _servers);
        command.AddFlags(HelpGroup.Store, _caFile, _certificate, _key);
        command.AddCheck(ValidateTls);
    }

    /// <summary>Empty for none.</summary>
    public string ReadServers(ParseResult flags) => flags.GetValue(_servers) ?? "";

    /// <exception cref="IOException">A file cannot be read, or its content is invalid.</exception>
    public ExternalStoreOptions Read(ParseResult flags) => new(ReadServers(flags), Name)
    {
        TlsPerConnection =
            ClientTls.Follow(flags.GetValue(_caFile), flags.GetValue(_certificate), flags.GetValue(_key)),
    };

    /// <summary>Certificates without TLS have no effect, so the combination is refused.</summary>
    private string? ValidateTls(CommandResult flags)
    {
        bool hasCertificate = flags.GetValue(_certificate) is not null;
        if (!hasCertificate && flags.GetValue(_key) is not null)
        {
            return "--etcd-keyfile is the key of a certificate: name that too, with --etcd-certfile";
        }

        string? plain = flags.GetValue(_servers) is { } text
            ? StoreEndpoints.Read(text).FirstOrDefault(uri => uri?.Scheme != "https")?.ToString()
            : "none";
        return plain is null || (!hasCertificate && flags.GetValue(_caFile) is null) ? null
            : $"--etcd-cafile and --etcd-certfile are for https:// addresses, and {Name} has {plain}";
    }
}
