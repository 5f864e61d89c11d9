using System.Text.Json;
using Keelson.Client;
using Keelson.Hosting.Local;
using Keelson.Objects;
using Keelson.Objects.MetaV1;

namespace Keelson.Hosting.Manifests;

/// <summary>
/// Tells <c>keelson status</c> while the cluster lacks definitions of the Gateway API that Traefik needs, and keeps
/// Traefik's GatewayClass while it has them. Traefik itself waits for them, and serves Ingresses meanwhile.
/// </summary>
internal sealed class GatewayDefinitions(ApiClient client, Troubles troubles, TimeProvider time)
{
    /// <summary>The release is the one that Traefik 3.7.1 is built with, as its go.mod says.</summary>
    public const string InstallCommand = "kubectl apply --server-side -f "
        + "https://github.com/kubernetes-sigs/gateway-api/releases/download/v1.5.1/standard-install.yaml";

    private const string Group = "gateway.networking.k8s.io";
    private const string TroubleKey = "gateway-api";
    private const string Topic = "Gateway API";
    private const string ClassName = "traefik";

    private static readonly TimeSpan TroubledPeriod = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan QuietPeriod = TimeSpan.FromSeconds(30);

    private static readonly KindDescription Classes = KindOf("GatewayClass", "v1", "gatewayclasses");

    /// <summary>
    /// Traefik serves no Gateway until it can list the classes and all of these: see WatchAll in its
    /// pkg/provider/kubernetes/gateway/client.go.
    /// </summary>
    private static readonly KindDescription[] Needed =
    [
        KindOf("Gateway", "v1", "gateways"), KindOf("HTTPRoute", "v1", "httproutes"),
        KindOf("GRPCRoute", "v1", "grpcroutes"), KindOf("TLSRoute", "v1", "tlsroutes"),
        KindOf("BackendTLSPolicy", "v1", "backendtlspolicies"), KindOf("ReferenceGrant", "v1beta1", "referencegrants"),
    ];

    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            Trouble? trouble = await CheckAsync(stop);
            troubles.Set(TroubleKey, trouble);
            await Task.Delay(trouble is null ? QuietPeriod : TroubledPeriod, time, stop);
        }
    }

    /// <summary>All are asked for without a namespace, so their scope does not matter.</summary>
    private static KindDescription KindOf(string kind, string version, string plural) => PartialObjectMetadata.Describe(
        new GroupVersionKind { Group = Group, Version = version, Kind = kind }, plural, false, []);

    private static Trouble LackOf(string cause) => new(Topic, $"no Gateway is served, because {cause}", InstallCommand);

    private async Task<Trouble?> CheckAsync(CancellationToken stop)
    {
        try
        {
            if (!await IsServedAsync(Classes, stop))
            {
                return LackOf("its definitions are not installed");
            }

            List<string> missing = [];
            foreach (KindDescription kind in Needed)
            {
                if (!await IsServedAsync(kind, stop))
                {
                    missing.Add($"{kind.Name} {kind.Version}");
                }
            }

            if (missing.Count > 0)
            {
                return LackOf($"Traefik needs definitions that the installed ones lack: {string.Join(", ", missing)}");
            }

            await KeepClassAsync(stop);
            return null;
        }
        catch (Exception exception) when (ApiException.IsFailedRequest(exception))
        {
            return new Trouble(
                Topic,
                $"its definitions and the GatewayClass {ClassName} could not be checked: {exception.Message}",
                "correct that; the master tries again by itself");
        }
    }

    private async Task<bool> IsServedAsync(KindDescription kind, CancellationToken stop)
    {
        try
        {
            await client.Connection.ListAsync(new ListRequest(kind) { Options = new() { Limit = 1 } }, stop);
            return true;
        }
        catch (ApiException refusal) when (refusal.Code == 404)
        {
            return false;
        }
    }

    /// <summary>A class of that name that exists already is left as it is, since it may be the user's.</summary>
    private async Task KeepClassAsync(CancellationToken stop)
    {
        var named = new ListRequest(Classes) { Options = new() { FieldSelector = $"metadata.name={ClassName}" } };
        if ((await client.Connection.ListAsync(named, stop)).Items.Count > 0)
        {
            return;
        }

        using var json = JsonDocument.Parse($$"""
            {
              "apiVersion": "{{Classes.ApiVersion}}", "kind": "{{Classes.Name}}", "metadata": {"name": "{{ClassName}}"},
              "spec": {"controllerName": "traefik.io/gateway-controller"}
            }
            """);
        await new ManifestClient(client, ManifestFolder.FieldManager)
            .ApplyAsync(new ManifestObject("--gateway-api", json.RootElement), stop);
    }
}
