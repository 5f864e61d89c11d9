using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Keelson.Rpc.Certificates;
using Keelson.Tools.Migration;

namespace Keelson.Cli.Flags;

/// <summary>
/// A server's address and credentials: etcdctl's flags and, without a prefix, its environment variables.
/// </summary>
internal sealed class ServerFlags
{
    private readonly string _prefix;
    private readonly Option<string?> _caFile;
    private readonly Option<string?> _certificate;
    private readonly Option<string?> _key;
    private readonly Option<bool> _trustsAll;
    private readonly Option<string?> _user;
    private readonly Option<string?> _password;

    /// <param name="prefix">Before each name: empty, or <c>dest-</c> as in <c>etcdctl make-mirror</c>.</param>
    public ServerFlags(string prefix)
    {
        _prefix = prefix;
        _caFile = Text("cacert", "CA bundle for verifying the server.");
        _certificate = Text("cert", "Client certificate file.");
        _key = Text("key", "Client private key file.");
        _trustsAll =
            Define.Flag<bool>($"--{prefix}insecure-skip-tls-verify", "Do not verify the server's certificate.");
        _user = Text("user", "User to authenticate as: NAME or NAME:PASSWORD.");
        _password = Text("password", "Password, if not given with the user name.");
    }

    public void AddTo(Command command)
    {
        HelpGroup group = _prefix.Length == 0 ? HelpGroup.Connection : HelpGroup.Destination;
        command.AddFlags(group, _caFile, _certificate, _key, _trustsAll, _user, _password);
    }

    /// <param name="endpoints">Comma-separated; <c>host:port</c> or a URL.</param>
    /// <exception cref="IOException">An address, a file or the user is not as expected.</exception>
    public ServerAddress Read(ParseResult flags, string endpoints)
    {
        bool isSecure = flags.GetValue(_trustsAll) || flags.GetValue(_caFile) is not null
            || flags.GetValue(_certificate) is not null;
        string[] user = (flags.GetValue(_user) ?? "").Split(':', 2);
        string? password = flags.GetValue(_password) ?? user.ElementAtOrDefault(1);
        if (user[0].Length > 0 && password is null)
        {
            throw new IOException($"--{_prefix}user {user[0]} needs a password: --{_prefix}user name:password");
        }

        SslClientAuthenticationOptions tls = ReadTls(flags);
        return new ServerAddress(
            [.. endpoints.Split(',').Select(text => ServerAddress.ReadEndpoint(text.Trim(), isSecure))], tls)
        {
            User = user[0],
            Password = password ?? "",
            Self = user[0].Length > 0 ? user[0] : NameOfCertificate(tls),
        };
    }

    private static string NameOfCertificate(SslClientAuthenticationOptions tls) =>
        (tls.ClientCertificateContext?.TargetCertificate
            ?? tls.LocalCertificateSelectionCallback?.Invoke(tls, "", [], null, [])) is X509Certificate2 shown
            ? CertificateSubject.Read(shown.SubjectName.RawData).Name
            : "";

    private SslClientAuthenticationOptions ReadTls(ParseResult flags)
    {
        SslClientAuthenticationOptions tls = ClientTls.Read(
            flags.GetValue(_caFile), flags.GetValue(_certificate), flags.GetValue(_key));
        if (flags.GetValue(_trustsAll))
        {
            ClientTls.AcceptAny(tls);
        }

        return tls;
    }

    private Option<string?> Text(string name, string description) => new($"--{_prefix}{name}")
    {
        Description = description,
        DefaultValueFactory = _ => _prefix.Length == 0 ? EtcdctlVariable(name) : null,
    };

    /// <summary>Null if it is not set.</summary>
    public static string? EtcdctlVariable(string flag)
    {
        string name = "ETCDCTL_" + flag.ToUpperInvariant().Replace('-', '_');
        return Environment.GetEnvironmentVariable(name) is { Length: > 0 } text ? text : null;
    }
}
