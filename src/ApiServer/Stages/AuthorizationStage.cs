using Keelson.ApiServer.Access;
using Keelson.ApiServer.Access.Bootstrap;
using Keelson.ApiServer.Access.Nodes;
using Keelson.ApiServer.Access.Reviews;
using Keelson.ApiServer.Addresses;
using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Aggregation;
using Keelson.ApiServer.Audit;
using Keelson.ApiServer.Definitions;
using Keelson.ApiServer.Edge;
using Keelson.ApiServer.Encryption;
using Keelson.ApiServer.Fairness;
using Keelson.ApiServer.Hub;
using Keelson.ApiServer.Matching;
using Keelson.ApiServer.Metrics;
using Keelson.ApiServer.Outbound;
using Keelson.ApiServer.PodSecurity;
using Keelson.ApiServer.Quotas;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Resources;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.Tokens;
using Keelson.ApiServer.Usage;
using Keelson.ApiServer.Verbs;
using Keelson.Etcd;
using Keelson.Objects.CoreV1;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Stages;

/// <summary>The second stage: who may do what. Admission plugins consult it too, so it comes before them.</summary>
internal sealed class AuthorizationStage
{
    public AuthorizationStage(ServerContext context, StorageStage storage)
    {
        (ApiServerOptions options, TimeProvider time, ILogger logger) = context;
        Sources = new AccessSources(options.Access, options.Certificates.Clients, time, logger);
        Rbac = new PolicyView(storage.Objects, storage.BuiltIn, time, logger);
        Nodes = new NodeGraph(storage.Objects, storage.BuiltIn, logger);
        var nodeAuthorizer = new NodeAuthorizer(Nodes, storage.Objects, storage.Hub);
        Authorizer = new Authorizer(Rbac, nodeAuthorizer, Sources.Authorizers);
    }

    public AccessSources Sources { get; }

    public PolicyView Rbac { get; }

    public NodeGraph Nodes { get; }

    public Authorizer Authorizer { get; }
}
