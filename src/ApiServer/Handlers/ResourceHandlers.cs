using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.WatchCache;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Handlers;

/// <summary>The verbs of all kinds and their subresources.</summary>
internal sealed class ResourceHandlers
{
    private readonly Dictionary<string, IResourceHandler> _handlers;
    private readonly SubresourceHandlers _subresources;

    public ResourceHandlers(ServedKinds kinds, HandlerServices services)
    {
        (ObjectStorage storage, Cacher cacher, ObjectWriter writer, _) = services;
        var list = new ListHandler(storage, cacher);
        _handlers = new Dictionary<string, IResourceHandler>
        {
            ["get"] = new GetHandler(storage, cacher),
            ["list"] = list,
            ["watch"] = new ResourceWatchHandler(storage, cacher),
            ["create"] = new WriteHandler(writer.CreateAsync),
            ["update"] = new WriteHandler(writer.ReplaceAsync),
            ["patch"] = new PatchHandler(writer),
            ["delete"] = new DeleteHandler(writer, new UnsafeDeletion(storage, writer.Recorder)),
            ["deletecollection"] = new DeleteCollectionHandler(list, writer),
        };
        _subresources = new SubresourceHandlers(kinds, services, _handlers);
    }

    /// <summary>Verbs of whole objects.</summary>
    public IEnumerable<string> Names => _handlers.Keys;

    /// <summary>Null if the verb is not served at the request's path.</summary>
    public IResourceHandler? Find(ServedKind kind, RequestInfo info)
    {
        IReadOnlyList<string> verbs = kind.Description.Verbs;
        return !info.IsVerbOf(kind.Description) ? null
            : info.Subresource.Length > 0 ? _subresources.Find(info)
            : verbs.Count > 0 && !verbs.Contains(info.Verb) ? null
            : kind.Description == Binding.Definition ? _subresources.FindBinding(info)
            : _handlers.GetValueOrDefault(info.Verb);
    }
}
