using Keelson.ApiServer.Authentication;
using Keelson.ApiServer.Authorization;
using Keelson.ApiServer.Authorization.Nodes;
using Keelson.ApiServer.Authorization.Rbac;
using Keelson.ApiServer.Authorization.Webhooks;
using Keelson.ApiServer.Machines;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Pipeline.Stages;

/// <summary>The second stage: who may do what. Admission plugins consult it too, so it comes before them.</summary>
internal sealed class AuthorizationStage
{
    private static readonly TimeSpan ReloadInterval = TimeSpan.FromSeconds(2);

    private readonly AuthorizerChain? _chain;
    private readonly TimeProvider _time;

    public AuthorizationStage(ServerContext context, StorageStage storage)
    {
        (ApiServerOptions options, TimeProvider time, ILogger logger) = context;
        Sources = new AuthenticationSources(options.Access, context.Keys.Users, context.Meter, time, logger);
        _chain = AuthorizerChain.Create(options.Access, context.Meter, time, logger);
        _time = time;
        Rbac = new RbacCache(storage.Objects, storage.BuiltIn, time, logger);
        Nodes = new NodeGraph(storage.Objects, storage.BuiltIn, logger);
        Machines = new MachineRecords(storage.Objects);
        Guard = new MachineGuard(Machines, storage.Objects);
        if (options.RevocationsChanged is { } notify)
        {
            Machines.RevocationsChanged += () => notify(Machines.Cached);
        }

        var nodeAuthorizer = new NodeAuthorizer(Nodes, storage.Objects, storage.Cacher);
        Authorizer = new Authorizer(Rbac, nodeAuthorizer, _chain, context.Meter);
    }

    public AuthenticationSources Sources { get; }

    public RbacCache Rbac { get; }

    public NodeGraph Nodes { get; }

    public MachineRecords Machines { get; }

    public MachineGuard Guard { get; }

    public Authorizer Authorizer { get; }

    /// <summary>Polls the configuration files and the issuers' keys for changes until the server stops.</summary>
    public Task RunAsync(ServerLoops loops) => Task.WhenAll(
        Sources.Issuers is { } issuers ? RepeatAsync(issuers.PollAsync, loops) : Task.CompletedTask,
        _chain is null ? Task.CompletedTask : RepeatAsync(_chain.PollAsync, loops));

    private Task RepeatAsync(Func<Task> poll, ServerLoops loops) => loops.RunAsync(async stop =>
    {
        while (true)
        {
            await poll().WaitAsync(stop);
            await Task.Delay(ReloadInterval, _time, stop);
        }
    });
}
