using Keelson.Hosting.Manifests;
using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.CoreV1;
using Keelson.Testing.Waits;

namespace Keelson.Testing.Manifests;

/// <summary>Applies a set of manifests on the server, each when what it needs is usable.</summary>
internal sealed class ManifestApplier(ApiClient client, ConditionPoller poller)
{
    private readonly ManifestClient _server = new(client, "keelson-testing");

    public async Task ApplyAsync(List<ManifestObject> manifests, CancellationToken cancellation)
    {
        if (manifests.Count == 0)
        {
            throw new FormatException("expected objects to apply, in .yaml, .yml or .json, and found none");
        }

        foreach (ManifestObject manifest in manifests.OrderBy(static each => !each.GoesFirst))
        {
            await _server.ApplyAsync(manifest, cancellation);
            if (manifest is { ApiVersion: "v1", Kind: nameof(Namespace) })
            {
                // Pods are refused until their account exists.
                await poller.WaitForObjectAsync<ServiceAccount>(
                    new(manifest.Name, "default"), static found => found is not null, "exist", cancellation);
            }
            else if (manifest.ApiVersion == "apiextensions.k8s.io/v1")
            {
                await poller.WaitForConditionAsync<CustomResourceDefinition>(
                    new("", manifest.Name), "Established", "True", cancellation);
            }
        }
    }
}
