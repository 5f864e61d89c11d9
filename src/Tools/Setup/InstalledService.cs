using Keelson.Hosting.Local.Life;
using Keelson.Machines.Installation;

namespace Keelson.Tools.Setup;

/// <summary>The unit of this machine's master or node.</summary>
internal sealed class InstalledService : IMachineService
{
    private readonly Systemctl _systemd = new(TimeProvider.System);

    public async Task<bool> IsRunningAsync() =>
        await _systemd.ShowAsync(ServiceStart.Unit, "ActiveState") is "active" or "activating";

    public async Task StopAsync()
    {
        if (await IsRunningAsync())
        {
            await Console.Out.WriteLineAsync($"stopping {ServiceStart.Unit}");
        }

        await _systemd.StopAsync(ServiceStart.Unit);
    }

    public Task StartAsync() => _systemd.RunAsync("start", "--no-block", ServiceStart.Unit);
}
