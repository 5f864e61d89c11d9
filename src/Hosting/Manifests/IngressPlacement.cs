using Keelson.Base;
using Keelson.Client;
using Keelson.Hosting.Local;
using Keelson.Objects;
using Keelson.Objects.CoreV1;

namespace Keelson.Hosting.Manifests;

/// <summary>
/// Tells <c>keelson status</c> while Traefik has no node to run on. Only a master that is no node itself has to look.
/// </summary>
internal sealed class IngressPlacement(ApiClient client, Troubles troubles, TimeProvider time)
{
    /// <summary>Lets Traefik run on a node that is no master.</summary>
    public const string TrustLabel = "node-restriction.kubernetes.io/ingress";

    private const string TroubleKey = "ingress";

    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            await CheckAsync(stop);
            await Task.Delay(RetryDelays.WithoutEvent, time, stop);
        }
    }

    private async Task CheckAsync(CancellationToken stop)
    {
        async Task<bool> HasNodeAsync(string label) =>
            (await client.ListAsync<Node>("", new() { LabelSelector = label, Limit = 1 }, stop)).Items.Count > 0;
        try
        {
            bool hasNode = await HasNodeAsync(WellKnown.MasterLabel) || await HasNodeAsync(TrustLabel);
            troubles.Set(TroubleKey, hasNode ? null : new Trouble(
                "Ingress",
                "Traefik does not run, because no master is a node, and no other node is trusted with all Secrets",
                $"choose a node that you guard like a master: kubectl label node NAME {TrustLabel}=true"));
        }
        catch (Exception exception) when (ApiException.IsFailedRequest(exception))
        {
            // An API server that fails is reported elsewhere, and the next check follows.
        }
    }
}
