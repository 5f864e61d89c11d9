using System.Security.Cryptography;
using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;
using Keelson.StoreServer.Access;
using Keelson.StoreServer.Replication;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Handlers;

/// <summary>
/// Changes users and roles. A change is computed from one state and applied only to that one; if another change comes
/// first, it is computed anew.
/// </summary>
internal sealed class AccessAdministration(ServedStore store, Passwords passwords)
{
    private const int SecretBytes = 32;

    /// <summary>Computes a change from the newest state and makes it.</summary>
    public async ValueTask<RpcStatus> ChangeAsync(RpcCall call, Func<AccessState, RpcResult<AccessChange>> compute)
    {
        while (true)
        {
            StoreError error = await store.ReadAsync();
            if (error != StoreError.None)
            {
                return ErrorStatus.Of(error, RequestKind.Settings, store.Replica);
            }

            AccessState state = store.Access.Read();
            RpcStatus allowed = await AuthorizeAsync(call, state);
            RpcResult<AccessChange> change = allowed.IsOK ? compute(state) : allowed;
            if (!change.IsOK || change.Value.IsEmpty)
            {
                return change.Status;
            }

            error = await ProposeAsync(call, change.Value, state);
            if (error != StoreError.ConditionFailed)
            {
                return ErrorStatus.Of(error, RequestKind.Settings, store.Replica);
            }
        }
    }

    public ValueTask<RpcStatus> EnableAsync(RpcCall call) =>
        ChangeAsync(call, static state => RoleChanges.Enable(state, NewSecret()));

    /// <summary>Without a secret, as after a restored backup, no token could be made.</summary>
    public ValueTask<RpcStatus> EnsureSecretAsync() => ChangeAsync(LocalCall.OfServer, static state =>
        state.Secret.Length > 0
            ? new AccessChange()
            : new AccessChange { HasNewRevision = false }.PutSecret(NewSecret()));

    public async ValueTask<RpcStatus> AddUserAsync(RpcCall call, AuthUserAddRequest request)
    {
        bool hasPassword = request.Options?.NoPassword != true;
        RpcResult<ByteString> hash = hasPassword ? await HashAsync(call, request.Password) : ByteString.Empty;
        return hash.IsOK ? await ChangeAsync(call, state => UserChanges.Add(state, request, hash.Value)) : hash.Status;
    }

    public async ValueTask<RpcStatus> ChangePasswordAsync(RpcCall call, AuthUserChangePasswordRequest request)
    {
        RpcResult<ByteString> hash =
            request.Password.Length > 0 ? await HashAsync(call, request.Password) : ByteString.Empty;
        return hash.IsOK
            ? await ChangeAsync(call, state => UserChanges.ChangePassword(state, request, hash.Value))
            : hash.Status;
    }

    private static byte[] NewSecret() => RandomNumberGenerator.GetBytes(SecretBytes);

    /// <summary>The text is that of Go's bcrypt.</summary>
    private async ValueTask<RpcResult<ByteString>> HashAsync(RpcCall call, string password)
    {
        if (Passwords.IsTooLong(password))
        {
            return new RpcStatus(StatusCode.Unknown, "bcrypt: password length exceeds 72 bytes");
        }

        return await passwords.HashAsync(password, call.CancellationToken) is { } hash
            ? hash
            : EtcdErrors.TooManyRequests;
    }

    /// <summary>The caller may have lost the permission meanwhile.</summary>
    private async ValueTask<RpcStatus> AuthorizeAsync(RpcCall call, AccessState state)
    {
        if (!state.IsEnabled || call is LocalCall { Permit: AccessPermit.Owner })
        {
            return RpcStatus.OK;
        }

        return await store.Access.FindCallerAsync(state, call) is { } caller
            ? new AccessChecker(state, caller, new LeaseKeys(store.Engine)).AllowRoot()
            : EtcdErrors.InvalidAuthToken;
    }

    private async ValueTask<StoreError> ProposeAsync(RpcCall call, AccessChange change, AccessState state)
    {
        if (change.IsTooLarge)
        {
            return StoreError.RequestTooLarge;
        }

        RequestOutcome outcome = await store.ProposeAsync(
            RequestKind.Conditional, change.Encode(state), body: null, gone: call.CancellationToken);
        return outcome.Error;
    }
}
