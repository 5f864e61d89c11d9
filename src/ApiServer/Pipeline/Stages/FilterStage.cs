using System.Security.Cryptography;
using Keelson.ApiServer.Authentication;
using Keelson.ApiServer.Authentication.Tokens;
using Keelson.ApiServer.FlowControl;
using Keelson.ApiServer.Handlers.Reviews;
using Keelson.ApiServer.Pipeline.Audit;
using Keelson.ApiServer.Pipeline.Metrics;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects.CoreV1;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Pipeline.Stages;

/// <summary>
/// The fourth stage: what a request passes before its handler, that is authentication, authorization, flow control and
/// audit. It needs the writer for its default objects.
/// </summary>
internal sealed class FilterStage : IAsyncDisposable
{
    public FilterStage(
        ServerContext context, StorageStage storage, AuthorizationStage authorization, ObjectWriter writer)
    {
        (ApiServerOptions options, TimeProvider time, ILogger logger) = context;
        AsymmetricAlgorithm[] keys = [.. context.Keys.LoadTokenKeys()];
        Signer = new TokenSigner(keys[0], time, options.Access.ServiceAccounts);
        Signer.Use(keys);
        Certificates = new ClientCertificates(context.Keys.Users, time, context.Meter);
        RequestAuthenticator authentication = CreateAuthentication(context, storage, authorization, writer);
        Access = new AccessControl(authorization.Rbac, authorization.Authorizer, authentication, context.Features, time)
        {
            DefaultRoles = () => new(writer, storage.BuiltIn, time, logger),
        };
        Reviews = new ReviewDispatcher(authorization.Rbac, authorization.Authorizer, authentication, time);
        Trust = new AuthenticationTrust(writer, storage.BuiltIn, context.Keys)
        {
            OtherProxies = authorization.Sources.Proxies,
        };
        Limits = CreateLimits(options);
        // The exporter must listen before the other parts record.
        Metrics = new ServerMetrics(context.Meter, storage.Kinds, Limits) { Components = options.ComponentPorts };
        long seats = (long)options.ReadsInFlightMax + options.WritesInFlightMax;
        Flows = new FlowObjects(storage.Objects, storage.BuiltIn, time, logger)
        {
            Writer = writer,
            Control = options.HasFlowControl ? new(seats, options.ThreadsPerFlow, context.Meter, time) : null,
        };
        writer.AddObservers(Flows);
        Audit = options.Audit is { } audit ? new AuditTrail(audit, context.Meter, time, logger) : null;
        Gate = new RequestGate(options.StoreSpace)
        {
            Readiness = options.Readiness,
            IsReadOnly = options.IsReadOnly,
            AreWritesPaused = options.AreWritesPaused,
            GenerationBegan = options.GenerationBegan,
        };
    }

    public TokenSigner Signer { get; }

    public ClientCertificates Certificates { get; }

    public AccessControl Access { get; }

    public ReviewDispatcher Reviews { get; }

    public AuthenticationTrust Trust { get; }

    public InFlightLimits Limits { get; }

    public ServerMetrics Metrics { get; }

    public FlowObjects Flows { get; }

    public AuditTrail? Audit { get; }

    public RequestGate Gate { get; }

    public async ValueTask DisposeAsync()
    {
        await Access.DisposeAsync();
        Signer.Dispose();
        Audit?.Dispose();
        Metrics.Dispose();
    }

    /// <summary>With flow control the limits only count requests, and guard the memory of responses.</summary>
    private static InFlightLimits CreateLimits(ApiServerOptions options) => options.HasFlowControl
        ? new(int.MaxValue, int.MaxValue) { Unsent = options.UnsentAnswers }
        : new(options.ReadsInFlightMax, options.WritesInFlightMax) { Unsent = options.UnsentAnswers };

    private RequestAuthenticator CreateAuthentication(
        ServerContext context, StorageStage storage, AuthorizationStage authorization, ObjectWriter writer)
    {
        AuthenticationSources sources = authorization.Sources;
        (ApiServerOptions options, TimeProvider time, _) = context;
        var reader = new ObjectReader(storage.Objects);
        IAuthenticator[] tokens =
        [
            .. options.TokenFile is { } file ? new[] { new TokenFile(File.ReadLines(file)) } : [],
            .. sources.Issuers is { } issuers ? new[] { issuers } : [],
            .. options.Access.AllowsBootstrapTokens
                ? new[] { new BootstrapAuthenticator(reader, Signer.Options.Audiences, time) }
                : [],
            new TokenSecretAuthenticator(reader, Signer, writer, storage.BuiltIn.Find(Secret.Definition), time),
            new ServiceAccountAuthenticator(storage.Objects, Signer, time),
            .. sources.Tokens is { } webhook ? new[] { webhook } : [],
        ];
        return new(Certificates, sources, tokens)
        {
            Audiences = Signer.Options.Audiences,
            Attempts = new(context.Meter),
            Machines = authorization.Guard,
            OnExpiredNode = context.Nodes.Tunnels.NoteExpired,
        };
    }
}
