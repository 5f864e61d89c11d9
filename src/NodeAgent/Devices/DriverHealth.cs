using Grpc.Core;
using Keelson.Base;
using Keelson.NodeAgent.Csi;
using Keelson.NodeAgent.Devices.HealthMessages;
using static Keelson.NodeAgent.Devices.HealthMessages.DRAResourceHealth;
using Reports = System.Collections.Immutable.ImmutableDictionary<
    (string Pool, string Name), Keelson.NodeAgent.Devices.DriverHealth.Report>;

namespace Keelson.NodeAgent.Devices;

/// <summary>
/// What one driver has reported of its devices. A report holds until its timeout, or until the stream ends (kubernetes,
/// pkg/kubelet/cm/dra/healthinfo.go).
/// </summary>
/// <param name="changed">Called when a device's health or message is no longer what it was.</param>
internal sealed class DriverHealth(PluginSocket socket, TimeProvider time, Action changed)
{
    private const int MessageBytesMax = 1024;
    private const string Unknown = "Unknown";

    private static readonly TimeSpan TimeoutDefault = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ExpiryInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private volatile Reports _reports = Reports.Empty;

    public (string Health, string? Message) Of(DeviceRecord.Device device) =>
        _reports.GetValueOrDefault((device.Pool, device.Name)) is { } report ? report.State : (Unknown, null);

    /// <summary>Returns only if the driver does not offer the service.</summary>
    public async Task FollowAsync(CancellationToken stop)
    {
        await using ITimer expiry = time.CreateTimer(
            _ => Take([]), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        while (true)
        {
            try
            {
                await socket.FollowAsync(
                    static (channel, options) =>
                        new DRAResourceHealthClient(channel).NodeWatchResources(new(), options),
                    report =>
                    {
                        Take(report.Devices);
                        expiry.Change(ExpiryInterval, ExpiryInterval);
                    },
                    stop);
            }
            catch (DriverException exception) when (exception.Code == StatusCode.Unimplemented)
            {
                return;
            }
            catch (IOException)
            {
                // The pods' statuses say that the health is unknown.
            }
            finally
            {
                expiry.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
                Replace(static reports => reports.Clear());
            }

            await Task.Delay(RetryDelays.AfterLastingFailure, time, stop);
        }
    }

    private static string? Shorten(string message)
    {
        const string Mark = "...";
        if (System.Text.Encoding.UTF8.GetByteCount(message) <= MessageBytesMax)
        {
            return message.Length > 0 ? message : null;
        }

        System.Text.Unicode.Utf8.FromUtf16(
            message, stackalloc byte[MessageBytesMax - Mark.Length], out int read, out _);
        return message[..read] + Mark;
    }

    /// <summary>Adds reports, and drops those that have expired.</summary>
    private void Take(IEnumerable<ReportedDevice> devices) => Replace(reports => reports
        .RemoveRange(from pair in reports where time.GetElapsedTime(pair.Value.At) > pair.Value.Timeout select pair.Key)
        .SetItems(
            from reported in devices
            where reported.Device is not null
            select KeyValuePair.Create((reported.Device.Pool, reported.Device.Name), ReportOf(reported))));

    private Report ReportOf(ReportedDevice reported) => new(
        (reported.Health switch { 1 => "Healthy", 2 => "Unhealthy", _ => Unknown }, Shorten(reported.Message)),
        time.GetTimestamp(),
        reported.TimeoutSeconds > 0 ? Seconds.ToTimeSpan(reported.TimeoutSeconds) : TimeoutDefault);

    private void Replace(Func<Reports, Reports> change)
    {
        lock (_lock)
        {
            Reports before = _reports;
            _reports = change(before);
            if (before.Count == _reports.Count
                && before.All(pair => _reports.GetValueOrDefault(pair.Key)?.State == pair.Value.State))
            {
                return;
            }
        }

        changed();
    }

    internal sealed record Report((string Health, string? Message) State, long At, TimeSpan Timeout);
}
