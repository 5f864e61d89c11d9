using Keelson.ApiServer.Admission.Matching;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Cel.Values;
using Keelson.Etcd;
using Keelson.Objects.AdmissionregistrationV1;
using Keelson.Objects.Json;
using Keelson.Objects.Selection;

namespace Keelson.ApiServer.Admission.Policies;

/// <summary>
/// Finds the objects that a binding gives its policy (apiserver, pkg/admission/plugin/policy/generic: CollectParams).
/// They are read from the store for each request, so naming a kind in a policy costs no memory.
/// </summary>
internal sealed class PolicyParameters(MatchServices services)
{
    public static string NotServed(ParamKind kind) => "failed to find resource referenced by paramKind: "
        + $"'{(kind.ApiVersion.Contains('/', StringComparison.Ordinal) ? "" : "/")}{kind.ApiVersion}, "
        + $"Kind={kind.Kind}'";

    /// <summary>The policy is evaluated once for each object. Of an error, only the message is used.</summary>
    public async ValueTask<ApiResult<List<CelValue>>> FindAsync(
        ServedKind? kind, ParamRef? reference, AdmissionAttributes attributes)
    {
        if (kind is null || reference is null)
        {
            return new List<CelValue> { CelNull.Instance };
        }

        bool isNamespaced = kind.Description.IsNamespaced;
        string ns = reference.Namespace.Length > 0 || !isNamespaced ? reference.Namespace : attributes.NamespaceName;
        if (isNamespaced != (ns.Length > 0))
        {
            return StatusErrors.BadRequest(isNamespaced
                ? "cannot use namespaced paramRef in policy binding that matches cluster-scoped resources"
                : "paramRef.namespace must not be provided for a cluster-scoped `paramKind`");
        }

        var search = new Search(kind, reference, attributes.Write.Cancellation);
        try
        {
            StatusError? error = Names.FaultsOfDnsLabel(ns).Count > 0 && isNamespaced ? null
                : reference.Name.Length > 0 ? await ReadOneAsync(search, ns)
                : await ReadAllAsync(search, ns);
            return error is not null ? error
                : search.Found.Count == 0 && reference.ParameterNotFoundAction == "Deny"
                    ? StatusErrors.BadRequest("no params found for policy binding with `Deny` parameterNotFoundAction")
                : search.Found;
        }
        catch (ObjectFormatException exception)
        {
            return StatusErrors.Unreadable(exception);
        }
    }

    private async ValueTask<StatusError?> ReadOneAsync(Search search, string ns)
    {
        byte[] key = ObjectKeys.Of(search.Stored, ns, search.Reference.Name);
        ApiResult<KeyResult> read = await services.Storage.ReadAsync(key, search.Cancellation);
        return read.Value?.Stored is { } stored ? await search.TakeAsync(stored) : read.Error;
    }

    private async ValueTask<StatusError?> ReadAllAsync(Search search, string ns)
    {
        var pages = new ObjectPages(services.Storage, ObjectKeys.PrefixOf(search.Stored, ns))
        {
            Cancellation = search.Cancellation,
        };
        while (pages.HasMore)
        {
            ApiResult<RangeReply> read = await pages.ReadNextAsync();
            if (!read.IsOK)
            {
                return read.Error;
            }

            using RangeReply page = read.Value;
            foreach (StoredValue stored in page.Values)
            {
                if (await search.TakeAsync(stored) is { } error)
                {
                    return error;
                }
            }
        }

        return null;
    }

    private sealed record Search(ServedKind Kind, ParamRef Reference, CancellationToken Cancellation)
    {
        public List<CelValue> Found { get; } = [];

        public KindDescription Stored => (Kind.ViewOf("")?.Stored ?? Kind).Description;

        public async ValueTask<StatusError?> TakeAsync(StoredValue stored)
        {
            ApiResult<KubernetesObject> one =
                await Kind.Codec.DecodeAsync(stored.Value, stored.ModRevision, Cancellation);
            if (one.IsOK
                && (Reference.Name.Length > 0 || LabelSelectors.Matches(Reference.Selector, one.Value.Metadata.Labels)))
            {
                Found.Add(VersionedRequest.CelOf(one.Value));
            }

            return one.Error;
        }
    }
}
