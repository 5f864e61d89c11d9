using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Rpc.Server;
using Keelson.Store;
using Keelson.Store.Host.Engine;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Access;

/// <summary>
/// Authorizes every call before its handler while authentication is enabled. Otherwise it costs one read of the
/// published state.
/// </summary>
/// <param name="member">The member whose store holds the users.</param>
/// <param name="tokens">Identifies callers by their tokens.</param>
/// <param name="trustsCertificates">Whether the name in a client's certificate is a user (--client-cert-auth).</param>
internal sealed class AccessGuard(IMemberEngine member, ICallerTokens tokens, bool trustsCertificates)
{
    private const string TokenKey = "token";
    private const string HeaderKey = "authorization";
    private const string HeaderScheme = "Bearer ";

    private volatile KnownState _known = new(null, new AccessState(0, []));

    /// <summary>Whether authentication is enabled in this member's published state.</summary>
    public bool IsEnabled => member.Engine.State.IsProtected;

    /// <summary>See <see cref="StoreState.AuthIndex"/>.</summary>
    public long Changed => member.Engine.State.AuthIndex.Value;

    public ICallerTokens Tokens => tokens;

    /// <summary>The users as this member's published state has them.</summary>
    /// <exception cref="StoreException">Stopped.</exception>
    public AccessState Read()
    {
        StoreEngine engine = member.Engine;
        KnownState known = _known;
        // Read the index first: if the settings read afterwards are newer, the stale index permits nothing.
        long permit = engine.State.AuthIndex.Value;
        if (known.Engine != engine || known.State.Permit != permit)
        {
            known = new KnownState(engine, new AccessState(permit, engine.Readers.Settings(AuthSettings.Prefix)));
            _known = known;
        }

        return known.State;
    }

    /// <summary>Whether a call needs a permission that it does not have yet.</summary>
    public bool NeedsAuthorization(RpcCall call) =>
        IsEnabled && call is not IPermittedCall { Permit: not AccessPermit.None };

    /// <summary>Wraps a handler in the access rule of its call.</summary>
    public IUnaryHandler Protect(string path, IUnaryHandler handler) =>
        AccessRules.Of(path) is { Check: not null } rule ? new ProtectedUnary(this, rule, handler) : handler;

    /// <inheritdoc cref="Protect(string, IUnaryHandler)"/>
    public IStreamHandler Protect(string path, IStreamHandler handler) =>
        AccessRules.Of(path) is { Check: not null } rule ? new ProtectedStream(this, rule, handler) : handler;

    /// <summary>Authorizes a request, or returns why it is denied.</summary>
    public async ValueTask<RpcStatus> AuthorizeAsync(AuthorizedCall call, AccessRule rule, ReadOnlyMemory<byte> request)
    {
        try
        {
            bool isCurrent = rule.IsCurrent(request.Span);
            RpcStatus status = isCurrent ? await CatchUpAsync() : RpcStatus.OK;
            if (status.IsOK)
            {
                status = await AuthorizeNowAsync(call, rule, request, isCurrent);
            }

            if (status.IsOK || isCurrent || rule.IsLocal(request.Span))
            {
                return status;
            }

            // Other members may know a user, a role or a token that this one has not applied yet.
            RpcStatus catchUp = await CatchUpAsync();
            return catchUp.IsOK ? await AuthorizeNowAsync(call, rule, request, isCurrent: true) : catchUp;
        }
        catch (StoreException exception)
        {
            return ErrorStatus.Of(exception.Error);
        }
    }

    /// <summary>Identifies the caller by its token or certificate (etcd 3.5, v3_server.go: AuthInfoFromCtx).</summary>
    public async ValueTask<Caller?> FindCallerAsync(AccessState state, RpcCall call)
    {
        string? token = call.GetMetadata(TokenKey) ?? call.GetMetadata(HeaderKey);
        if (token is not null)
        {
            return await tokens.ReadAsync(
                state, token.StartsWith(HeaderScheme, StringComparison.Ordinal) ? token[HeaderScheme.Length..] : token);
        }

        return trustsCertificates && call.ClientName is { } name ? new Caller(name, state.Revision) : Caller.Anonymous;
    }

    private async ValueTask<RpcStatus> CatchUpAsync() => ErrorStatus.Of(await member.Replica.ReadAsync());

    private async ValueTask<RpcStatus> AuthorizeNowAsync(
        AuthorizedCall call, AccessRule rule, ReadOnlyMemory<byte> request, bool isCurrent)
    {
        AccessState state = Read();
        if (!state.IsEnabled)
        {
            call.Allow(state, isCurrent);
            return RpcStatus.OK;
        }

        if (await FindCallerAsync(state, call.Caller) is not { } caller)
        {
            return EtcdErrors.InvalidAuthToken;
        }

        var leases = new LeaseKeys(member.Engine);
        var access = new AccessChecker(state, caller, leases);
        RpcStatus status = rule.Check!(access, request.Span);
        if (status.IsOK)
        {
            call.Allow(state, isCurrent);
            call.Limit(access.Limits, leases);
        }

        return status;
    }

    private sealed record KnownState(StoreEngine? Engine, AccessState State);
}
