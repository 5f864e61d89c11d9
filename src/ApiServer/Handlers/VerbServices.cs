using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Authentication.Tokens;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.WatchCache;

namespace Keelson.ApiServer.Handlers;

/// <summary>What verbs work with.</summary>
internal sealed record VerbServices(ObjectStorage Storage, EventHub Hub, ObjectWriter Writer, TimeProvider Time)
{
    public required TokenIssuer Tokens { get; init; }

    public required ISubmissionReview Review { get; init; }

    public required NodeClient Nodes { get; init; }

    public required ProxyVerb Proxy { get; init; }
}
