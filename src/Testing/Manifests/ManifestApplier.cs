using System.Text;
using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Testing.Waits;

namespace Keelson.Testing.Manifests;

/// <summary>Applies a set of manifests on the server, each when what it needs is usable.</summary>
internal sealed class ManifestApplier(ApiClient client, ConditionPoller poller)
{
    private IReadOnlyList<KindDescription> _kinds = [];

    public async Task ApplyAsync(List<ManifestObject> manifests, CancellationToken cancellation)
    {
        if (manifests.Count == 0)
        {
            throw new FormatException("expected objects to apply, in .yaml, .yml or .json, and found none");
        }

        foreach (ManifestObject manifest in manifests.OrderBy(
            static each => each.Kind is not (nameof(Namespace) or nameof(CustomResourceDefinition))))
        {
            await SendAsync(manifest, await FindKindAsync(manifest, cancellation), cancellation);
            await (manifest switch
            {
                // Pods are refused until their account exists.
                { ApiVersion: "v1", Kind: nameof(Namespace) } => poller.WaitForObjectAsync<ServiceAccount>(
                    new(manifest.Name, "default"), static found => found is not null, "exist", cancellation),
                { ApiVersion: "apiextensions.k8s.io/v1" } => poller.WaitForConditionAsync<CustomResourceDefinition>(
                    new("", manifest.Name), "Established", "True", cancellation),
                _ => Task.CompletedTask,
            });
        }
    }

    private async Task<KindDescription> FindKindAsync(ManifestObject manifest, CancellationToken cancellation)
    {
        int slash = manifest.ApiVersion.IndexOf('/', StringComparison.Ordinal);
        var named = new GroupVersionKind
        {
            Group = manifest.ApiVersion[..Math.Max(slash, 0)],
            Version = manifest.ApiVersion[(slash + 1)..],
            Kind = manifest.Kind,
        };
        bool IsNamed(KindDescription kind) => kind.Group == named.Group && kind.Name == named.Kind;
        _kinds = _kinds.Any(IsNamed) ? _kinds : await client.DiscoverAsync(cancellation);
        return _kinds.FirstOrDefault(IsNamed) is { } found
            ? PartialObjectMetadata.Describe(named, found.Plural, found.IsNamespaced, found.Verbs)
            : throw new ApiException(new Status
            {
                Code = 404,
                Reason = "NotFound",
                Message = $"{manifest}: {manifest.ApiVersion} has no such kind; apply its definition first",
            });
    }

    private async Task SendAsync(ManifestObject manifest, KindDescription kind, CancellationToken cancellation)
    {
        var request = new ApiRequest(ApiVerb.Patch, kind)
        {
            Namespace = !kind.IsNamespaced ? "" : manifest.Namespace.Length > 0 ? manifest.Namespace : "default",
            Name = manifest.Name,
            PatchType = PatchType.Apply,
            Patch = Encoding.UTF8.GetBytes(manifest.Json.GetRawText()),
            FieldManager = "keelson-testing",
            Force = true,
        };
        try
        {
            await client.Connection.SendAsync(request, cancellation);
        }
        catch (ApiException refusal)
        {
            refusal.Status.Message = $"{manifest}: {refusal.Message}";
            throw new ApiException(refusal.Status);
        }
    }
}
