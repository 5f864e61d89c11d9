namespace Keelson.Client.Connections;

/// <summary>
/// The kubeconfig files, with their clusters, users and contexts. Of several files, the first that has an entry wins
/// (client-go, tools/clientcmd).
/// </summary>
internal sealed class Kubeconfig
{
    private readonly List<(string Folder, ConfigNode Root)> _files = [];

    /// <summary>
    /// Accepts what kube-apiserver accepts for a webhook: no context if the entries have no names, a password in the
    /// address, a user who is not defined, and credentials for plain HTTP, which are not sent.
    /// </summary>
    public bool IsForWebhook { get; init; }

    /// <summary>Adds a file with lower precedence than the earlier ones.</summary>
    /// <param name="folder">Relative paths in the file begin here.</param>
    /// <exception cref="FormatException">The text is no YAML.</exception>
    public void Add(string text, string folder) => _files.Add((folder, ConfigNode.Parse(text)));

    /// <summary>The given context, or else the current one; null if there is neither.</summary>
    public string? ChooseContext(string context) => _files.Select(static file => file.Root["current-context"].Text)
        .Prepend(context).FirstOrDefault(static name => name.Length > 0);

    /// <param name="context">Empty for the current context.</param>
    /// <exception cref="FormatException">Something is missing or wrong; the message says what.</exception>
    public ServerAccess Resolve(string context)
    {
        string chosen = ChooseContext(context) ?? (IsForWebhook ? "" : null)
            ?? throw new FormatException("invalid configuration: no configuration has been provided");
        ConfigNode entry = Find("contexts", "context", chosen)?.Node
            ?? (chosen.Length == 0 ? ConfigNode.Parse("{}") : null)
            ?? throw new FormatException($"context \"{chosen}\" does not exist");
        string cluster = entry["cluster"].Text;
        string user = entry["user"].Text;
        ConfigEntry server = Find("clusters", "cluster", cluster)
            ?? throw new FormatException($"cluster \"{cluster}\" does not exist");
        ServerAccess access = ClusterEntry.Read(server, IsForWebhook) with { Namespace = entry["namespace"].Text };
        if (IsForWebhook)
        {
            bool isSafe = access is { Server.Scheme: "https" } or { Server.IsLoopback: true };
            return MoveUserInfo(
                isSafe && Find("users", "user", user) is { } known ? UserEntry.AddTo(access, known, server) : access);
        }

        if (user.Length == 0)
        {
            return access;
        }

        ConfigEntry login = Find("users", "user", user)
            ?? throw new FormatException($"auth info \"{user}\" does not exist");
        return UserEntry.AddTo(access, login, server);
    }

    /// <summary>Go sends the user of a URL as basic authentication, in place of a token.</summary>
    private static ServerAccess MoveUserInfo(ServerAccess access) =>
        ProxyChoice.CredentialsOf(access.Server) is not { } user ? access : access with
        {
            Server = new UriBuilder(access.Server) { UserName = "", Password = "" }.Uri,
            UserName = user.UserName,
            Password = user.Password,
            Token = "",
            TokenFile = "",
        };

    private ConfigEntry? Find(string list, string field, string name)
    {
        foreach ((string folder, ConfigNode root) in _files)
        {
            List<ConfigNode> found = [.. root[list].Items.Where(entry => entry["name"].Text == name)];
            if (found.Count > 1)
            {
                throw new FormatException($"duplicate name \"{name}\" in the list \"{list}\": remove all but one");
            }

            if (found is [var only])
            {
                return new ConfigEntry($"{field} \"{name}\"", only[field], folder);
            }
        }

        return null;
    }
}
