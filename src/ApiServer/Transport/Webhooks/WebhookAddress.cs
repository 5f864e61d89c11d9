using Keelson.Objects.ApiregistrationV1;

namespace Keelson.ApiServer.Transport.Webhooks;

/// <summary>Where a webhook is reached, and how its certificate is verified.</summary>
/// <param name="Url">For a service, with the name that its certificate must have.</param>
/// <param name="Service">Null if the URL's host is dialled.</param>
/// <param name="CaBundle">PEM; empty for the machine's own roots.</param>
internal sealed record WebhookAddress(string Url, ServiceReference? Service, byte[] CaBundle)
{
    private const int HttpsPort = 443;

    /// <summary>Null to call the webhook without credentials.</summary>
    public WebhookUser? User { get; private init; }

    public static WebhookAddress Of(Objects.AdmissionregistrationV1.WebhookClientConfig config) =>
        config.Service is { } service
            ? Of(service.Namespace, service.Name, service.Port, service.Path, config.CaBundle)
            : new(Clean(config.Url ?? ""), null, config.CaBundle ?? []);

    public static WebhookAddress Of(Objects.ApiextensionsV1.WebhookClientConfig config) =>
        config.Service is { } service
            ? Of(service.Namespace, service.Name, service.Port, service.Path, config.CaBundle)
            : new(Clean(config.Url ?? ""), null, config.CaBundle ?? []);

    /// <summary>Adds the user whose name fits the host best (apiserver, pkg/util/webhook/authentication.go).</summary>
    public WebhookAddress WithUser(IReadOnlyDictionary<string, WebhookUser>? users)
    {
        if (users is null || !Uri.TryCreate(Url, UriKind.Absolute, out Uri? url))
        {
            return this;
        }

        string[] labels = url.Host.Split('.');
        string[] hosts =
            [url.Host, .. Enumerable.Range(1, labels.Length - 1).Select(at => $"*.{string.Join('.', labels[at..])}")];
        string[] names = [.. hosts.Select(host => $"{host}:{url.Port}"), .. url.Port == HttpsPort ? hosts : [], "*"];
        return Array.Find(names, users.ContainsKey) is { } name ? this with { User = users[name] } : this;
    }

    private static WebhookAddress Of(string ns, string name, int? port, string? path, byte[]? bundle) => new(
        Clean($"https://{name}.{ns}.svc:{port ?? HttpsPort}/{path}"),
        new ServiceReference { Namespace = ns, Name = name, Port = port ?? HttpsPort },
        bundle ?? []);

    /// <summary>
    /// client-go cleans the path as Go's path.Join does: no empty or dot segments, and no slash at the end.
    /// </summary>
    private static string Clean(string url)
    {
        if (url.Split('/', 4) is not [var scheme, "", var host, .. var rest])
        {
            return url;
        }

        // Uri would read leading zeros as octal.
        string name = host.Split(':')[0];
        if (IPText.TryParse(name, out var address))
        {
            host = $"{address}{host[name.Length..]}";
        }

        List<string> kept = [];
        string path = string.Concat(rest).Replace("%2F", "/", StringComparison.OrdinalIgnoreCase);
        foreach (string segment in path.Split('/'))
        {
            if (segment == ".." && kept.Count > 0)
            {
                kept.RemoveAt(kept.Count - 1);
            }
            else if (segment is not ("" or "." or ".."))
            {
                kept.Add(segment);
            }
        }

        return $"{scheme}//{host}/{string.Join('/', kept)}";
    }
}
