using System.Collections.Immutable;
using Keelson.Base;
using Keelson.Client;
using Keelson.NodeAgent.Clocks;
using Keelson.NodeAgent.Logging;
using Keelson.Objects.MetaV1;
using Keelson.Objects.ResourceV1;
using Microsoft.Extensions.Logging;

namespace Keelson.NodeAgent.Devices;

/// <summary>The node's drivers for ResourceClaims (kubernetes, pkg/kubelet/cm/dra/plugin).</summary>
internal sealed class ResourceDrivers(NodeSettings settings, TimeProvider time, ILogger logger)
{
    private readonly WakeSignal _gone = new(time, new SteadyClock(time));

    /// <summary>During a rolling update a driver has two plugins. The later one is called.</summary>
    private ImmutableList<ResourceDriver> _all = [];

    /// <summary>Called when a device's health has changed.</summary>
    public Action Changed { get; set; } = static () => { };

    public ResourceHealth HealthOf(DeviceRecord.Device device)
    {
        (string health, string? message) = Find(device.Driver)?.Health.Of(device) ?? ("Unknown", null);
        string id = device.Cdi is [var first, ..] ? first : DeviceClaims.IdOf(device.Driver, device.Pool, device.Name);
        return new ResourceHealth { ResourceID = id, Health = health, Message = message };
    }

    public void Add(ResourceDriver driver) => ImmutableInterlocked.Update(ref _all, all => all.Add(driver));

    public void Remove(ResourceDriver driver)
    {
        ImmutableInterlocked.Update(ref _all, all => all.Remove(driver));
        _gone.Set();
    }

    /// <exception cref="IOException">The driver is not registered.</exception>
    public ResourceDriver Get(string name) =>
        Find(name) ?? throw new IOException($"DRA driver {name} is not registered");

    /// <summary>
    /// Deletes the node's ResourceSlices of drivers that stay away, so that no more pods come for their devices.
    /// </summary>
    public async Task WipeSlicesAsync(ApiClient client, string node, CancellationToken cancellation)
    {
        while (true)
        {
            await Task.Delay(settings.DriverAbsenceMax, time, cancellation);
            try
            {
                var own = new ListOptions { FieldSelector = $"spec.nodeName={node}" };
                foreach (ResourceSlice slice in (await client.ListAsync<ResourceSlice>("", own, cancellation)).Items)
                {
                    if (Find(slice.Spec.Driver) is null)
                    {
                        await client.DeleteAsync(slice, null, cancellation);
                    }
                }

                await _gone.WaitAsync(null, cancellation);
            }
            catch (Exception exception) when (ApiException.IsFailedRequest(exception))
            {
                logger.SlicesNotDeleted(exception.Message);
                await Task.Delay(RetryDelays.AfterLastingFailure, time, cancellation);
            }
        }
    }

    private ResourceDriver? Find(string name) => Volatile.Read(ref _all).FindLast(driver => driver.Name == name);
}
