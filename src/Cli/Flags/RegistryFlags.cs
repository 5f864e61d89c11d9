using Keelson.NodeAgent;
using Keelson.NodeAgent.Runtime;

namespace Keelson.Cli.Flags;

/// <summary>How a node reaches registries. Each flag may be repeated, and takes HOST=VALUE.</summary>
internal sealed class RegistryFlags
{
    private const string Https = "https://";

    private readonly Option<string[]> _mirrors = Create(
        "--registry-mirror",
        "Mirror that is tried before a registry (HOST=URL).",
        "HOST=URL, such as docker.io=https://mirror.example.com",
        static text => Uri.TryCreate(text, UriKind.Absolute, out Uri? url)
            && url is { Scheme: "http" or "https", UserInfo: "", Query: "", Fragment: "" });

    private readonly Option<string[]> _cas = Create(
        "--registry-ca",
        "CA of a registry or mirror (HOST=FILE).",
        "HOST=FILE with the absolute path of an existing file",
        static path => Path.IsPathRooted(path) && File.Exists(path))
        .AsPath(PathKind.FilesByHost);

    private readonly Option<string[]> _logins = Create(
        "--registry-login",
        "Login for a registry or mirror (HOST=USER:PASSWORD). Set it in the configuration file.",
        "HOST=USER:PASSWORD",
        static text => text.Split(':', 2) is [[_, ..], [_, ..]])
        .Secret();

    public void AddTo(Command command) => command.AddFlags(HelpGroup.Node, _mirrors, _cas, _logins);

    public IReadOnlyList<Registry> Read(ParseResult flags)
    {
        ILookup<string, string> ValuesOf(Option<string[]> option) => (flags.GetValue(option) ?? [])
            .Where(static item => item.Length > 0).Select(static item => item.Split('=', 2))
            .ToLookup(static pair => HostOf(pair[0]), static pair => pair[1]);
        var (mirrors, cas, logins) = (ValuesOf(_mirrors), ValuesOf(_cas), ValuesOf(_logins));
        return
        [
            .. from host in mirrors.Concat(cas).Concat(logins).Select(static values => values.Key).Distinct()
               select new Registry(host)
               {
                   Mirrors = [.. mirrors[host].Select(static url => new Uri(url)).Distinct()],
                   CAFile = cas[host].LastOrDefault(""),
                   Login = logins[host].LastOrDefault()?.Split(':', 2) is [var user, var password]
                       ? new RegistryLogin(user, password)
                       : null,
               },
        ];
    }

    /// <summary>Docker's config.json has keys such as https://index.docker.io/v1/, which people copy.</summary>
    private static string HostOf(string key)
    {
        string host = (key.StartsWith(Https, StringComparison.Ordinal) ? key[Https.Length..] : key).TrimEnd('/');
        return host.Split('/') is [var name, "v1" or "v2"] ? name : host;
    }

    private static bool IsHost(string text) => Uri.TryCreate($"tcp://{text}", UriKind.Absolute, out Uri? url)
        && url.Authority.Equals(text, StringComparison.OrdinalIgnoreCase)
        && url.HostNameType is not (UriHostNameType.Basic or UriHostNameType.Unknown);

    private static Option<string[]> Create(string name, string description, string expected, Predicate<string> isValid)
    {
        var option = Define.Flag<string[]>(name, $"{description} May be repeated.");
        option.Validators.Add(result =>
        {
            foreach (string item in result.Tokens.Select(static token => token.Value))
            {
                if (item.Length == 0)
                {
                    continue;
                }

                // The text of a login may be a password, and is never shown.
                string found = option.IsSecret() ? "" : $", not \"{item}\"";
                if (item.Split('=', 2) is not [var key, var value] || !isValid(value))
                {
                    result.AddError($"{name} takes {expected}{found}");
                }
                else if (!IsHost(HostOf(key)))
                {
                    result.AddError($"{name} takes {expected}{found}. HOST may have a port, but no path or http://");
                }
            }
        });
        return option;
    }
}
