using System.Security.Cryptography.X509Certificates;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Client.Machines;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Machines;

/// <summary>
/// Refuses the credentials of machines that have lost their names: their certificates, and the tokens of their pods.
/// It also ends the watches, shells and tunnels that were opened with those credentials.
/// </summary>
internal sealed class MachineGuard
{
    private readonly MachineRecords _records;
    private readonly ObjectReader _objects;
    private readonly Lock _lock = new();
    private readonly HashSet<RevocableRequest> _open = [];

    public MachineGuard(MachineRecords records, ObjectStorage storage)
    {
        (_records, _objects) = (records, new ObjectReader(storage));
        records.RevocationsChanged += EndRevoked;
    }

    /// <summary>Null if the user's credential is not revoked.</summary>
    /// <param name="certificate">The user's; null for a token.</param>
    public ValueTask<StatusError?> CheckAsync(
        UserInfo user, X509Certificate2? certificate, CancellationToken cancellation) =>
        IsRevokedInCache(user) ? ConfirmAsync(user, certificate, cancellation) : default;

    /// <summary>Null if a node whose certificate has expired may ask for a new one.</summary>
    public async ValueTask<StatusError?> CheckRenewalAsync(UserInfo user, CancellationToken cancellation)
    {
        if (!NodeUser.TryRead(user, out string name) || name.Length == 0)
        {
            return StatusErrors.Unauthorized;
        }

        ApiResult<StoredMachine> read = await _records.ReadAsync(name, cancellation);
        ApiResult<Found<Node>> node = await _objects.FindAsync<Node>("", name, cancellation);
        if (!read.IsOK || !node.IsOK)
        {
            return read.Error ?? node.Error;
        }

        return NameRules.MayRenewExpired(read.Value.Machine, node.Value.Value, user.CertificateHash!)
            ? null
            : StatusErrors.Unauthorized;
    }

    /// <summary>Cancels a long request when its credential is revoked, until the result is disposed of.</summary>
    /// <returns>Null if the credential is no machine's.</returns>
    public IDisposable? EndWhenRevoked(UserInfo user, CancellationTokenSource request)
    {
        if (MachineOf(user) is null)
        {
            return null;
        }

        var open = new RevocableRequest(this, user, request);
        lock (_lock)
        {
            _open.Add(open);
            // The record may have changed since the request was authenticated.
            open.EndIfRevoked();
        }

        return open;
    }

    /// <summary>The name of the machine that holds the user's credential; null for none.</summary>
    private static string? MachineOf(UserInfo user) =>
        NodeUser.TryRead(user, out string node) && user.CertificateHash is not null
            ? node
            : user.Extra.GetValueOrDefault(UserInfo.NodeNameKey)?.FirstOrDefault();

    private static bool IsRevoked(KnownMachine machine, UserInfo user) =>
        user.CertificateHash is { } hash ? !NameRules.Admits(machine, hash) : machine.IsRemoved;

    private bool IsRevokedInCache(UserInfo user) =>
        MachineOf(user) is { } name && _records.FindCached(name) is { } machine && IsRevoked(machine, user);

    /// <summary>The store decides, because the copy may still lack a certificate that was just issued.</summary>
    private async ValueTask<StatusError?> ConfirmAsync(
        UserInfo user, X509Certificate2? certificate, CancellationToken cancellation)
    {
        ApiResult<StoredMachine> read = await _records.ReadAsync(MachineOf(user)!, cancellation);
        if (!read.IsOK)
        {
            return read.Error;
        }

        KnownMachine machine = read.Value.Machine;
        return !IsRevoked(machine, user) ? null
            : certificate is not null && NameRules.ProvesRemoval(machine, new(certificate.NotBefore)) ? Removed(machine)
            : StatusErrors.Unauthorized;
    }

    private static StatusError Removed(KnownMachine machine) => StatusErrors.Unauthorized with
    {
        Message = machine.IsRemoved
            ? $"the machine {machine.Name} was removed from the cluster"
            : $"another machine has joined the cluster as {machine.Name}",
        Causes = [new() { Reason = MachineRegister.RemovedCause }],
    };

    private void EndRevoked()
    {
        lock (_lock)
        {
            foreach (RevocableRequest open in _open)
            {
                open.EndIfRevoked();
            }
        }
    }

    private sealed class RevocableRequest(MachineGuard guard, UserInfo user, CancellationTokenSource request)
        : IDisposable
    {
        /// <summary>The request's callbacks run elsewhere, so that they do not hold up the watch cache.</summary>
        public void EndIfRevoked()
        {
            if (guard.IsRevokedInCache(user))
            {
                _ = request.CancelAsync();
            }
        }

        public void Dispose()
        {
            lock (guard._lock)
            {
                guard._open.Remove(this);
            }
        }
    }
}
