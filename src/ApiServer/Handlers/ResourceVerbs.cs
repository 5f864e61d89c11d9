using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.WatchCache;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Handlers;

/// <summary>The verbs of all kinds and their subresources.</summary>
internal sealed class ResourceVerbs
{
    private readonly Dictionary<string, IResourceVerb> _verbs;
    private readonly SubresourceVerbs _subresources;

    public ResourceVerbs(ServedKinds kinds, VerbServices services)
    {
        (ObjectStorage storage, EventHub hub, ObjectWriter writer, _) = services;
        var list = new ListVerb(storage, hub);
        _verbs = new Dictionary<string, IResourceVerb>
        {
            ["get"] = new GetVerb(storage, hub),
            ["list"] = list,
            ["watch"] = new WatchVerb(storage, hub),
            ["create"] = new WriteVerb(writer.CreateAsync),
            ["update"] = new WriteVerb(writer.ReplaceAsync),
            ["patch"] = new PatchVerb(writer),
            ["delete"] = new DeleteVerb(writer, new UnsafeDeletion(storage)),
            ["deletecollection"] = new DeleteCollectionVerb(list, writer),
        };
        _subresources = new SubresourceVerbs(kinds, services, _verbs);
    }

    /// <summary>Verbs of whole objects.</summary>
    public IEnumerable<string> Names => _verbs.Keys;

    /// <summary>Null if the verb is not served at the request's path.</summary>
    public IResourceVerb? Find(ServedKind kind, RequestInfo info)
    {
        IReadOnlyList<string> verbs = kind.Description.Verbs;
        return !info.IsVerbOf(kind.Description) ? null
            : info.Subresource.Length > 0 ? _subresources.Find(info)
            : verbs.Count > 0 && !verbs.Contains(info.Verb) ? null
            : kind.Description == Binding.Definition ? _subresources.FindBinding(info)
            : _verbs.GetValueOrDefault(info.Verb);
    }
}
