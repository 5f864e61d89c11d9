using System.Diagnostics.Metrics;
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

/// <summary>What every stage of a server is built with.</summary>
internal sealed record ServerContext(ApiServerOptions Options, TimeProvider Time, ILogger Logger)
{
    public Meter Meter { get; } = new("Keelson.ApiServer");

    public RandomNames Names { get; } = new(Options.Random);
}
