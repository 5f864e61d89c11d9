using Keelson.Machines.Installation;
using Keelson.Tools.Processes;

namespace Keelson.Tools.Setup;

/// <summary>Stops the service for work that needs the lock of its data directory.</summary>
internal static class ServicePause
{
    public static async Task<bool> IsRunningAsync()
    {
        string state = await new Systemctl(TimeProvider.System).ShowAsync(ServiceStart.Unit, "ActiveState");
        return state is "active" or "activating";
    }

    /// <summary>After a success the caller starts the service. A failure leaves it running as before.</summary>
    /// <param name="work">Returns an exit code.</param>
    public static async Task<int> RunAsync(Func<Task<int>> work)
    {
        var systemd = new Systemctl(TimeProvider.System);
        bool wasRunning = await IsRunningAsync();
        if (wasRunning)
        {
            await Console.Out.WriteLineAsync($"stopping {ServiceStart.Unit}");
        }

        int code = ExitCode.Failure;
        try
        {
            await systemd.StopAsync(ServiceStart.Unit);
            code = await work();
            return code;
        }
        finally
        {
            if (wasRunning && code != ExitCode.Success)
            {
                await systemd.RunAsync("start", "--no-block", ServiceStart.Unit);
            }
        }
    }
}
