using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Objects.CoreV1;
using Keelson.Objects.NetworkingV1;

namespace Keelson.ApiServer.Registry.Services;

/// <summary>
/// Stores a service in one transaction with the addresses and node ports that it allocates and releases. So none is
/// allocated twice or leaked, however many servers write and at whatever point one fails.
/// </summary>
internal sealed class ServiceWriter(ObjectStorage storage, IPAddressRecords records) : IClaimWriter, IDisposable
{
    /// <summary>
    /// Serializes this server's changes of the port list: of concurrent ones, all but one would fail.
    /// </summary>
    private readonly SemaphoreSlim _portsLock = new(1);

    public ValueTask<ApiResult<WriteOutcome>> WriteAsync(ObjectWrite write, AdmissionRequest admitted) =>
        admitted.Value is Service service && !write.IsDryRun
            ? WriteAsync(write, (Service?)admitted.Before, service, admitted.Write.Cancellation)
            : storage.WriteAsync(write, admitted.Write.Cancellation);

    public void Dispose() => _portsLock.Dispose();

    private async ValueTask<ApiResult<WriteOutcome>> WriteAsync(
        ObjectWrite write, Service? before, Service service, CancellationToken cancellation)
    {
        ServiceSpec? after = write.Value is null ? null : service.Spec;
        ApiResult<List<ObjectWrite>> changes =
            await PlanAsync(AddressHolders.NameOf(service), before?.Spec, after, cancellation);
        if (!changes.IsOK)
        {
            return changes.Error;
        }

        write = IPAddressRecords.Join(write, changes.Value);
        HashSet<int> oldPorts = ServiceClaims.PortsOf(before?.Spec);
        HashSet<int> newPorts = ServiceClaims.PortsOf(after);
        ApiResult<WriteOutcome> outcome = oldPorts.SetEquals(newPorts)
            ? await storage.WriteAsync(write, cancellation)
            : await WriteWithPortsAsync(write, oldPorts, newPorts, cancellation);
        if (outcome is { IsOK: true, Value.Succeeded: true } && changes.Value is [_, var second])
        {
            // The service is already stored, so a failure here is ignored.
            _ = await records.FinishAsync(ObjectKeys.NameIn(second.Key.Span), cancellation);
        }

        return outcome;
    }

    private async ValueTask<ApiResult<List<ObjectWrite>>> PlanAsync(
        string holder, ServiceSpec? before, ServiceSpec? after, CancellationToken cancellation)
    {
        List<NetworkAddress> old = ServiceClaims.AddressesOf(before);
        List<NetworkAddress> next = ServiceClaims.AddressesOf(after);
        List<ObjectWrite> changes =
            [.. next.Except(old).Select(address => records.Assign(address, found: null, holder))];
        foreach (NetworkAddress address in old.Except(next))
        {
            ApiResult<Found<IPAddress>> found = await records.FindAsync(address.ToString(), cancellation);
            if (!found.IsOK)
            {
                return found.Error;
            }

            if (found.Value.Value is { } value && AddressHolders.Of(value).Contains(holder))
            {
                changes.Add(records.Release(value, holder));
            }
        }

        return changes;
    }

    private async ValueTask<ApiResult<WriteOutcome>> WriteWithPortsAsync(
        ObjectWrite write, HashSet<int> before, HashSet<int> after, CancellationToken cancellation)
    {
        await _portsLock.WaitAsync(cancellation);
        try
        {
            ApiResult<NodePortList> list = await NodePortList.ReadAsync(storage, cancellation);
            if (!list.IsOK)
            {
                return list.Error;
            }

            if (list.Value.Change(before, after) is { } change)
            {
                return await storage.WriteAsync(
                    write with { ExtraWrites = [.. write.ExtraWrites, change] }, cancellation);
            }

            ApiResult<KeyResult> current = await storage.ReadAsync(write.Key, cancellation);
            return current.IsOK ? new WriteOutcome(false, default, current.Value.Stored) : current.Error;
        }
        finally
        {
            _portsLock.Release();
        }
    }
}
