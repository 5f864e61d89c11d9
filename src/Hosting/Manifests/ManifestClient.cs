using Keelson.Client;
using Keelson.Objects;
using Keelson.Objects.MetaV1;

namespace Keelson.Hosting.Manifests;

/// <summary>Applies objects of any kind, as <c>kubectl apply --server-side --force-conflicts</c> does.</summary>
internal sealed class ManifestClient(ApiClient client, string fieldManager)
{
    private IReadOnlyList<KindDescription> _kinds = [];

    /// <exception cref="ApiException">The server refuses it; the message begins with its place.</exception>
    public async Task ApplyAsync(ManifestObject manifest, CancellationToken cancellation)
    {
        KindDescription kind = await FindKindAsync(manifest, cancellation);
        // Such a name would become a part of the path, which the server then does not find.
        string[] names = [manifest.Name, kind.IsNamespaced ? manifest.Namespace : ""];
        if (Array.Find(names, static name => name is "." or ".." || name.AsSpan().ContainsAny('/', '%')) is { } invalid)
        {
            throw new ApiException(new()
            {
                Code = 422,
                Reason = "Invalid",
                Message = $"{manifest}: the name \"{invalid}\" is invalid: it may not be . or .., or contain / or %",
            });
        }

        var request = new ApiRequest(ApiVerb.Patch, kind)
        {
            Namespace = !kind.IsNamespaced ? "" : manifest.Namespace.Length > 0 ? manifest.Namespace : "default",
            Name = manifest.Name,
            PatchType = PatchType.Apply,
            Patch = manifest.ToPatch(),
            FieldManager = fieldManager,
            Force = true,
        };
        try
        {
            await client.Connection.SendAsync(request, cancellation);
        }
        catch (ApiException refusal)
        {
            // Another 404 names what is missing, such as the namespace.
            bool isVersionGone = refusal.IsNotFound && string.IsNullOrEmpty(refusal.Status.Details?.Name);
            string cause = isVersionGone ? $"{manifest.ApiVersion} is not served{AdviseOn(manifest)}" : refusal.Message;
            refusal.Status.Message = $"{manifest}: {cause}";
            throw new ApiException(refusal.Status);
        }
    }

    private async Task<KindDescription> FindKindAsync(ManifestObject manifest, CancellationToken cancellation)
    {
        (string group, string version) = GroupVersion.Parse(manifest.ApiVersion);
        var named = new GroupVersionKind { Group = group, Version = version, Kind = manifest.Kind };
        bool IsNamed(KindDescription kind) => kind.Group == named.Group && kind.Name == named.Kind;
        if (!_kinds.Any(IsNamed))
        {
            _kinds = await client.DiscoverAsync(cancellation);
        }

        return _kinds.FirstOrDefault(IsNamed) is { } found
            ? PartialObjectMetadata.Describe(named, found.Plural, found.IsNamespaced, found.Verbs)
            : throw new ApiException(new()
            {
                Code = 404,
                Reason = "NotFound",
                Message = $"{manifest}: {manifest.ApiVersion} has no such kind{AdviseOn(manifest)}",
            });
    }

    /// <summary>Kinds have moved between versions, and between groups, as Ingress did from extensions.</summary>
    private string AdviseOn(ManifestObject manifest)
    {
        string[] served =
        [
            .. from kind in _kinds
               where kind.Name == manifest.Kind && kind.ApiVersion != manifest.ApiVersion
               select kind.ApiVersion,
        ];
        return served.Length > 0
            ? $"; this cluster has {manifest.Kind} in {string.Join(" and ", served)}"
            : "; apply its definition first";
    }
}
