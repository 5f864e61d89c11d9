using Keelson.Client.Connections;

namespace Keelson.Cli.Flags;

/// <summary>A kubeconfig that names a webhook of the API server as its cluster.</summary>
internal static class WebhookKubeconfig
{
    /// <summary>Where the webhook is, and a handler that has the credentials.</summary>
    public static (Uri Url, HttpMessageHandler Handler) Read(string path)
    {
        ServerAccess access = ConfigurationFiles.ReadWebhook(path);
        return (access.Server, ServerConnector.PrepareHandlers(access, TimeProvider.System)(access));
    }
}
