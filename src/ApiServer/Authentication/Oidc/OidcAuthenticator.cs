using System.Diagnostics.Metrics;
using Keelson.ApiServer.Access.Options;
using Keelson.ApiServer.Authentication.Configuration;
using Microsoft.Extensions.Logging;
using static Keelson.ApiServer.Authentication.Configuration.AuthenticationConfiguration;

namespace Keelson.ApiServer.Authentication.Oidc;

/// <summary>
/// Accepts ID tokens of the issuers that a file or flags name, and reloads that file (kubernetes,
/// pkg/kubeapiserver/options/authentication.go). An issuer that is down delays only its own tokens.
/// </summary>
internal sealed class OidcAuthenticator : IAuthenticator
{
    private readonly AccessOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly WatchedFile? _file;
    private readonly NamedSeries<IssuerSeries> _series;
    private volatile OidcIssuer[] _issuers = [];

    /// <summary>
    /// The key sets of the last configuration that was read, even if it is still waiting for them to take effect.
    /// </summary>
    private IssuerKeys[] _latestKeys = [];

    /// <exception cref="FormatException">The configuration is invalid.</exception>
    public OidcAuthenticator(AccessOptions options, Meter meter, TimeProvider time, ILogger logger)
    {
        (_options, _time, _logger) = (options, time, logger);
        _file = options.AuthenticationFile is { } path
            ? new WatchedFile(path, ReloadMetrics.AuthenticationPrefix, meter, time, logger)
            : null;
        _series = new(url => new IssuerSeries(meter, url));
        IssuerSeries.ObserveKeys(meter, () => _issuers.Select(static issuer => issuer.Keys));
        AuthenticationConfiguration first =
            _file is null ? new() { Jwt = [Describe(options.Oidc!)] } : Parse(_file.Content);
        Anonymous = first.Anonymous;
        _issuers = Anonymous is not null && options.AllowsAnonymous is not null
            ? throw new FormatException("both --anonymous-auth and the file's section anonymous are set: keep one")
            : Compile(first);
    }

    /// <summary>Null if the file has no section on anonymous requests.</summary>
    public AnonymousSection? Anonymous { get; }

    public async ValueTask<TokenResult?> FindAsync(
        string token, IReadOnlyList<string> audiences, CancellationToken cancellation)
    {
        if (ClaimSet.OfToken(token) is not { } claims)
        {
            return null;
        }

        string? url = claims.Issuer;
        // These tokens are valid for all of the API server's audiences (apiserver, pkg/authentication/authenticator).
        string[] common = [.. _options.ServiceAccounts.Audiences.Intersect(audiences)];
        return common.Length > 0 && Array.Find(_issuers, issuer => issuer.Keys.Address.Url == url) is { } issuer
            ? await issuer.FindAsync(token, claims, cancellation) with { Audiences = common }
            : null;
    }

    /// <summary>Reloads the file if it has changed, and starts fetching keys that are missing or old.</summary>
    public async Task PollAsync()
    {
        Array.ForEach(_issuers, static issuer => _ = issuer.Keys.MaintainAsync());
        if (_file is not null)
        {
            await _file.PollAsync(ApplyAsync);
        }
    }

    private static AuthenticationConfiguration Parse(byte[] text) =>
        ConfigurationText.Parse(text, AuthenticationJson.Default.AuthenticationConfiguration);

    private static JwtSection Describe(OidcOptions flags) => new()
    {
        Issuer = new()
        {
            Url = flags.Issuer,
            Audiences = [flags.ClientId],
            CertificateAuthority = flags.CaFile is null ? ""
                : File.ReadAllText(flags.CaFile) is { Length: > 0 } text ? text
                : throw new FormatException($"{flags.CaFile} is empty: expected certificates in PEM form"),
        },
        ClaimValidationRules =
        [
            .. from item in flags.RequiredClaims select new ClaimRule { Claim =
                item.Claim, RequiredValue = item.Value },
        ],
        ClaimMappings = new()
        {
            Username = new()
            {
                Claim = flags.UsernameClaim,
                Prefix = flags.UsernamePrefix switch
                {
                    "-" => "",
                    "" when flags.UsernameClaim != "email" => $"{flags.Issuer}#",
                    var given => given,
                },
            },
            Groups = new() { Claim = flags.GroupsClaim, Prefix = flags.GroupsPrefix },
        },
    };

    /// <summary>
    /// The file takes effect only once its new issuers have answered, so that a mistyped URL locks nobody out.
    /// </summary>
    private async Task ApplyAsync(byte[] content)
    {
        AuthenticationConfiguration next = Parse(content);
        if (next.Anonymous?.Enabled != Anonymous?.Enabled
            || !(next.Anonymous?.Conditions ?? []).SequenceEqual(Anonymous?.Conditions ?? []))
        {
            throw new FormatException("the section anonymous has changed, which requires a restart");
        }

        OidcIssuer[] issuers = Compile(next);
        IssuerKeys[] added = [.. _latestKeys.Except(_issuers.Select(static issuer => issuer.Keys))];
        await Task.WhenAll(added.Select(static keys => keys.MaintainAsync()));
        _issuers = Array.Find(added, static keys => keys.Current is null) is { } unreachable
            ? throw new IOException($"the issuer {unreachable.Address.Url} returned no keys: {unreachable.Error}")
            : issuers;
    }

    private OidcIssuer[] Compile(AuthenticationConfiguration configuration)
    {
        Dictionary<object, ConfiguredExpression> compiled =
            JwtRules.Compile(configuration, _options.ServiceAccounts.Issuers);
        IReadOnlyList<string> algorithms = _file is null ? _options.Oidc!.Algorithms : IdTokenVerifier.AllAlgorithms;
        if (algorithms.Except(IdTokenVerifier.AllAlgorithms).FirstOrDefault() is { } unknown)
        {
            throw new FormatException($"--oidc-signing-algs takes {string.Join(", ", IdTokenVerifier.AllAlgorithms)}, "
                + $"not \"{unknown}\"");
        }

        OidcIssuer[] issuers =
        [
            .. from section in configuration.Jwt
               let verifier = new IdTokenVerifier(KeysOf(section.Issuer), section.Issuer.Audiences, algorithms, _time)
               select new OidcIssuer(
                   verifier,
                   new DistributedGroups(section.ClaimMappings.Groups.Claim, verifier, _time, _logger),
                   claims => new UserMapping(section, compiled, claims).Map(),
                   _series.Find(section.Issuer.Url),
                   _time),
        ];
        _latestKeys = Array.ConvertAll(issuers, static issuer => issuer.Keys);
        return issuers;
    }

    private IssuerKeys KeysOf(IssuerSection issuer)
    {
        var address = new IssuerAddress(issuer.Url, issuer.DiscoveryUrl, issuer.CertificateAuthority);
        return _issuers.Select(static issuer => issuer.Keys).Concat(_latestKeys)
            .FirstOrDefault(keys => keys.Address == address)
            ?? new IssuerKeys(address, _time, _logger);
    }
}
