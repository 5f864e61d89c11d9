using Keelson.Objects.ApiregistrationV1;

namespace Keelson.ApiServer.Outbound;

/// <summary>Where a webhook is reached, and how its certificate is verified.</summary>
/// <param name="Url">For a service, with the name that its certificate must have.</param>
/// <param name="Service">Null if the URL's host is dialled.</param>
/// <param name="CaBundle">PEM; empty for the machine's own roots.</param>
internal sealed record WebhookAddress(string Url, ServiceReference? Service, byte[] CaBundle)
{
    private const int HttpsPort = 443;

    public static WebhookAddress Of(Objects.AdmissionregistrationV1.WebhookClientConfig config) =>
        config.Service is { } service
            ? Of(service.Namespace, service.Name, service.Port, service.Path, config.CaBundle)
            : new(config.Url ?? "", null, config.CaBundle ?? []);

    public static WebhookAddress Of(Objects.ApiextensionsV1.WebhookClientConfig config) =>
        config.Service is { } service
            ? Of(service.Namespace, service.Name, service.Port, service.Path, config.CaBundle)
            : new(config.Url ?? "", null, config.CaBundle ?? []);

    private static WebhookAddress Of(string ns, string name, int? port, string? path, byte[]? bundle) => new(
        $"https://{name}.{ns}.svc:{port ?? HttpsPort}{(path is { Length: > 0 } ? path : "/")}",
        new ServiceReference { Namespace = ns, Name = name, Port = port ?? HttpsPort },
        bundle ?? []);
}
