using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Admission.Plugins;
using Keelson.ApiServer.Authentication.Tokens;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.WatchCache;

namespace Keelson.ApiServer.Handlers;

/// <summary>What verbs work with.</summary>
internal sealed record HandlerServices(ObjectStorage Storage, Cacher Cacher, ObjectWriter Writer, TimeProvider Time)
{
    public required TokenIssuer Tokens { get; init; }

    public required IAttributesAdmission Review { get; init; }

    /// <summary>Null if the plugin is disabled.</summary>
    public NamespaceLifecycle? Namespaces { get; init; }

    public required NodeClient Nodes { get; init; }

    public required ProxyHandler Proxy { get; init; }
}
