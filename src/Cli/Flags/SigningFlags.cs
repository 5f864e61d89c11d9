using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.ApiServer;
using Keelson.Controllers.Certificates;

namespace Keelson.Cli.Flags;

/// <summary>The keys with which the controllers sign, by the flags of kube-controller-manager.</summary>
internal sealed class SigningFlags
{
    private readonly KeyPairFlags _all = new("", "for signers that have no CA of their own");
    private readonly KeyPairFlags _clients = new("kube-apiserver-client-", "for kubernetes.io/kube-apiserver-client");
    private readonly KeyPairFlags _nodes = new("kubelet-client-", "for kubernetes.io/kube-apiserver-client-kubelet");
    private readonly KeyPairFlags _servers = new("kubelet-serving-", "for kubernetes.io/kubelet-serving");
    private readonly KeyPairFlags _legacy = new("legacy-unknown-", "for kubernetes.io/legacy-unknown");

    private readonly Option<string> _lifetime =
        Period("--cluster-signing-duration", "Maximum validity of signed certificates.");

    private readonly Option<string?> _tokenKey = Define.File(
        "--service-account-private-key-file",
        "The API server's key, for signing the tokens in service account Secrets.");

    private readonly Option<string> _unused = Period(
        "--legacy-service-account-token-clean-up-period",
        "Time after which an unused legacy token is invalidated, and later deleted.");

    public void AddTo(Command command)
    {
        foreach (KeyPairFlags pair in (KeyPairFlags[])[_all, _clients, _nodes, _servers, _legacy])
        {
            command.AddFlags(HelpGroup.Signing, pair.Certificate, pair.Key);
        }

        command.AddFlags(HelpGroup.Signing, _lifetime, _tokenKey, _unused);
    }

    /// <exception cref="FormatException">A file is missing or not what its flag needs.</exception>
    public SigningAuthorities ReadSigners(ParseResult flags)
    {
        X509Certificate2? common = _all.Load(flags);
        return new SigningAuthorities
        {
            ApiServerClients = _clients.Load(flags) ?? common,
            NodeClients = _nodes.Load(flags) ?? common,
            NodeServers = _servers.Load(flags) ?? common,
            Legacy = _legacy.Load(flags) ?? common,
            Lifetime = flags.ReadDuration(_lifetime),
        };
    }

    /// <exception cref="FormatException">The file has no such key.</exception>
    public AsymmetricAlgorithm? ReadTokenKey(ParseResult flags)
    {
        if (flags.GetValue(_tokenKey) is not { } file)
        {
            return null;
        }

        try
        {
            return TokenKeys.ReadPrivate(file);
        }
        catch (FormatException exception)
        {
            throw new FormatException(
                $"{_tokenKey.Name} takes a private RSA or ECDSA key in PEM form, and {file} has none: name the API "
                + "server's, pki/service-accounts.key in its data directory",
                exception);
        }
    }

    public TimeSpan ReadUnusedTokenTtl(ParseResult flags) => flags.ReadDuration(_unused);

    private static Option<string> Period(string name, string description) => Define.Text(
        name, "8760h0m0s", description)
        .AcceptingDuration(
            static period => period >= TimeSpan.FromSeconds(1), "a duration of at least 1s, such as 90m or 720h");

    private sealed class KeyPairFlags(string signer, string what)
    {
        public Option<string?> Certificate { get; } =
            Define.File($"--cluster-signing-{signer}cert-file", $"CA certificate {what}.");

        public Option<string?> Key { get; } =
            Define.File($"--cluster-signing-{signer}key-file", $"RSA or ECDSA private key {what}.");

        /// <summary>Null if neither flag is given.</summary>
        public X509Certificate2? Load(ParseResult flags)
        {
            (string? certificate, string? key) = (flags.GetValue(Certificate), flags.GetValue(Key));
            if (certificate is null || key is null)
            {
                return certificate == key
                    ? null
                    : throw new FormatException($"{Certificate.Name} and {Key.Name} must be used together: give both");
            }

            try
            {
                return X509Certificate2.CreateFromPemFile(certificate, key);
            }
            catch (Exception exception) when (exception is ArgumentException or CryptographicException)
            {
                throw new FormatException(
                    $"{Certificate.Name} and {Key.Name} take a certificate and its RSA or ECDSA key in PEM form, and "
                    + $"{certificate} and {key} are not such a pair",
                    exception);
            }
        }
    }
}
