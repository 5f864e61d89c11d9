using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store;
using Keelson.StoreServer.Access;
using Keelson.StoreServer.Replication;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Handlers;

/// <summary>Gives a user a token for the password (etcd 3.5, v3_server.go: Authenticate).</summary>
internal sealed class AuthenticateHandler(
    ServedStore store, AccessAdministration administration, Passwords passwords)
{
    private static readonly RpcStatus NoPassword = new(
        StatusCode.Unknown, "auth: authentication failed, password was given for no password user");

    private static readonly RpcStatus CannotSign = new(
        StatusCode.Unknown, "auth: token signing attempted with verify-only key");

    public async ValueTask<RpcResult<AuthenticateResponse>> RespondAsync(RpcCall call, AuthenticateRequest request)
    {
        StoreError error = await store.ReadAsync();
        if (error != StoreError.None)
        {
            return ErrorStatus.Of(error);
        }

        while (true)
        {
            AccessState state = store.Access.Read();
            RpcStatus status = await CheckAsync(state, request, call.CancellationToken);
            if (!status.IsOK)
            {
                return status;
            }

            if (state.Secret.Length == 0 && await administration.EnsureSecretAsync() is { IsOK: false } failure)
            {
                return failure;
            }

            // The password or the user may have changed during the check.
            AccessState now = store.Access.Read();
            if (now.Revision == state.Revision && now.IsEnabled)
            {
                return store.Access.Tokens.Issue(now, request.Name) is { } token
                    ? new AuthenticateResponse { Header = store.MessageHeader(), Token = token }
                    : CannotSign;
            }
        }
    }

    private async ValueTask<RpcStatus> CheckAsync(
        AccessState state, AuthenticateRequest request, CancellationToken cancellation)
    {
        if (!state.IsEnabled)
        {
            return EtcdErrors.AuthenticationNotEnabled;
        }

        User? user = state.FindUser(request.Name);
        if (user?.Options?.NoPassword == true)
        {
            return NoPassword;
        }

        return await passwords.VerifyAsync(request.Name, request.Password, user?.Password, cancellation) switch
        {
            true => RpcStatus.OK,
            false => EtcdErrors.AuthenticationFailed,
            null => EtcdErrors.TooManyRequests,
        };
    }
}
