namespace Keelson.Client.Connections;

/// <summary>What a kubeconfig says of a user (client-go, tools/clientcmd).</summary>
internal static class UserEntry
{
    private const string PluginGroup = "client.authentication.k8s.io";

    /// <exception cref="FormatException">Something is wrong, or cannot be done here; the message says what.</exception>
    public static ServerAccess AddTo(ServerAccess access, ConfigEntry user, ConfigEntry cluster)
    {
        access = access with
        {
            Certificate = user.ReadPem("client-certificate"),
            Key = user.ReadPem("client-key"),
            Token = user["token"].Text,
            TokenFile = user.Locate(user["tokenFile"].Text),
            UserName = user["username"].Text,
            Password = user["password"].Text,
            Plugin = user["exec"].IsMissing ? null : ReadPlugin(user, cluster, access),
            Impersonation = ReadImpersonation(user),
        };
        return FindError(access, user) is { } error ? throw user.Error(error) : access;
    }

    private static string? FindError(ServerAccess access, ConfigEntry user)
    {
        if (!user["auth-provider"].IsMissing)
        {
            return $"auth-provider \"{user["auth-provider"]["name"].Text}\" is not supported: "
                + "use the provider's plugin under exec, or a token";
        }

        if (access.Token.Length + access.TokenFile.Length > 0 && access.UserName.Length + access.Password.Length > 0)
        {
            return "it has both a token and a username with a password: remove one of them";
        }

        if (access is { Certificate.Text.Length: > 0, Key.Text.Length: 0 })
        {
            return "a client-certificate needs client-key or client-key-data";
        }

        bool staysOnMachine = access.Server.IsLoopback && access.Proxy is null or { IsLoopback: true };
        bool hasCredentials = access.HasOwnCredentials || access.Plugin is not null;
        return access.Server.Scheme == Uri.UriSchemeHttp && hasCredentials && !staysOnMachine
            ? $"its credentials would go to {access.Server} unencrypted: use https, or a user without credentials"
            : null;
    }

    private static List<(string Name, string[] Values)> ReadImpersonation(ConfigEntry user)
    {
        List<(string Name, string[] Values)> headers =
        [
            ("Impersonate-User", user["as"].Text is { Length: > 0 } name ? [name] : []),
            ("Impersonate-Uid", user["as-uid"].Text is { Length: > 0 } uid ? [uid] : []),
            ("Impersonate-Group", TextsOf(user["as-groups"])),
            .. user["as-user-extra"].Fields.Select(static extra =>
                ($"Impersonate-Extra-{Uri.EscapeDataString(extra.Key)}", TextsOf(extra.Value))),
        ];
        headers.RemoveAll(static header => header.Values.Length == 0);
        if (headers.Count > 0 && user["as"].Text.Length == 0)
        {
            throw user.Error("as-uid, as-groups and as-user-extra need the name of a user in \"as\"");
        }

        // Servers trim header values, and with a blank name they would grant the real user's full rights.
        return headers.SelectMany(static header => header.Values).Any(static value => value.Any(char.IsControl))
            || (headers.Count > 0 && string.IsNullOrWhiteSpace(user["as"].Text))
            ? throw user.Error("as, as-uid, as-groups and as-user-extra take names of one line")
            : headers;
    }

    private static CredentialPlugin ReadPlugin(ConfigEntry user, ConfigEntry cluster, ServerAccess access)
    {
        ConfigNode node = user["exec"];
        // A bare name is looked up in PATH; a path with folders is relative to the file.
        string command = node["command"].Text;
        string program = command.Contains('/') ? user.Locate(command) : command;
        var plugin = new CredentialPlugin(program, node["apiVersion"].Text)
        {
            Arguments = TextsOf(node["args"]),
            Environment =
                [.. node["env"].Items.Select(static variable => (variable["name"].Text, variable["value"].Text))],
            InstallHint = node["installHint"].Text,
            InteractiveMode = node["interactiveMode"].Text is { Length: > 0 } mode ? mode : "IfAvailable",
            Cluster = node["provideClusterInfo"].IsTrue ? ClusterEntry.Describe(cluster, access) : "",
        };
        return FindError(plugin) is { } error ? throw user.Error(error) : plugin;
    }

    private static string? FindError(CredentialPlugin plugin) => plugin switch
    {
        { Command: "" } => "exec needs a command",
        { ApiVersion: not ($"{PluginGroup}/v1" or $"{PluginGroup}/v1beta1") } =>
            $"exec takes the apiVersion {PluginGroup}/v1 or {PluginGroup}/v1beta1, not \"{plugin.ApiVersion}\"",
        { InteractiveMode: not ("Never" or "IfAvailable" or "Always") } =>
            $"exec takes the interactiveMode Never, IfAvailable or Always, not \"{plugin.InteractiveMode}\"",
        _ when plugin.Environment.Any(static variable => variable.Name.Length == 0) =>
            "each variable in env of exec needs a name",
        _ => null,
    };

    private static string[] TextsOf(ConfigNode list) => [.. list.Items.Select(static item => item.Text)];
}
