using Keelson.ApiServer;
using Keelson.Client.Connections;
using Keelson.Hosting.Text;

namespace Keelson.Tools.Settings;

/// <summary>A kubeconfig that names a webhook of the API server as its cluster.</summary>
internal static class WebhookKubeconfig
{
    /// <summary>Where the webhook is, and a handler that has the credentials.</summary>
    public static (Uri Url, HttpMessageHandler Handler) Read(string path)
    {
        ServerAccess access = ConfigurationFiles.ReadWebhook(path);
        return (access.Server, ServerConnector.PrepareHandlers(access, TimeProvider.System)(access));
    }

    /// <summary>
    /// The users for admission webhooks, by their names. The current context's stands in for a missing "*" (apiserver,
    /// pkg/util/webhook/authentication.go).
    /// </summary>
    public static IReadOnlyDictionary<string, WebhookUser> ReadUsers(string path)
    {
        ConfigNode root = ConfigNode.Parse(TextFile.Read(path));
        string folder = Path.GetDirectoryName(Path.GetFullPath(path))!;
        Dictionary<string, WebhookUser> users = [];
        foreach (ConfigNode entry in root["users"].Items)
        {
            users[entry["name"].Text] = ReadUser(new($"user \"{entry["name"].Text}\"", entry["user"], folder));
        }

        string? current = root["contexts"].Items.Where(entry => entry["name"].Text == root["current-context"].Text)
            .Select(static entry => entry["context"]["user"].Text).FirstOrDefault();
        if (current is not null && users.TryGetValue(current, out WebhookUser? fallback))
        {
            users.TryAdd("*", fallback);
        }

        return users;
    }

    private static WebhookUser ReadUser(ConfigEntry user)
    {
        // Each webhook has its own address; only the scheme matters here.
        ServerAccess access = user["exec"].IsMissing
            ? UserEntry.AddTo(new ServerAccess { Server = new Uri("https://webhook.invalid") }, user, user)
            : throw user.Error("exec is not supported for admission webhooks: use a certificate or a token");
        IUserCredentials credentials = ServerConnector.CredentialsOf(access, TimeProvider.System);
        return new WebhookUser(
            new TlsIdentity("", access.Certificate.Text, access.Key.Text).CreateOptions().ClientCertificateContext,
            inner => new CredentialHandler(credentials, new AccessHeaders(access, inner)));
    }
}
