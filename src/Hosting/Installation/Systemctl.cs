using Keelson.NodeAgent.Files;

namespace Keelson.Hosting.Installation;

/// <summary>The machine's service manager.</summary>
internal sealed class Systemctl(TimeProvider time)
{
    /// <summary>One failure may be a master that was not ready yet.</summary>
    private const int RestartsMax = 3;

    /// <summary>A service takes this long at most to end its pods.</summary>
    private static readonly TimeSpan JobTimeout = TimeSpan.FromMinutes(20);

    /// <summary>As sd_booted(3) finds out.</summary>
    public static bool IsRunning => Directory.Exists("/run/systemd/system");

    /// <exception cref="IOException">systemctl failed.</exception>
    public Task<string> RunAsync(params string[] arguments) =>
        new Tool("systemctl", time) { Timeout = JobTimeout }.RunAsync(arguments, CancellationToken.None);

    /// <summary>A property of a unit, which need not exist.</summary>
    public async Task<string> ShowAsync(string unit, string property) =>
        (await RunAsync("show", "--value", "--property", property, unit)).Trim();

    public async Task<bool> IsInstalledAsync(string unit) => await ShowAsync(unit, "LoadState") == "loaded";

    /// <summary>Whether systemd has given a unit up, or has started it again several times.</summary>
    public async Task<bool> KeepsFailingAsync(string unit)
    {
        // A unit whose start waits for another unit still has the state in which it has ended.
        bool isQueued = await ShowAsync(unit, "Job") is not ("" or "0");
        return (!isQueued && await ShowAsync(unit, "ActiveState") == "failed")
            || (int.TryParse(await ShowAsync(unit, "NRestarts"), out int count) && count >= RestartsMax);
    }

    /// <summary>Waits for the end of a unit, which need not exist.</summary>
    public async Task StopAsync(string unit)
    {
        if (await IsInstalledAsync(unit))
        {
            await RunAsync("stop", unit);
        }
    }

    /// <summary>Whether the machine is powering off or rebooting. False if systemd does not say.</summary>
    public async Task<bool> IsStoppingAsync()
    {
        try
        {
            return (await RunAsync("show", "--value", "--property", "SystemState")).Trim() == "stopping";
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>A unit's last lines; empty if there is no journal.</summary>
    public async Task<string> ReadLogAsync(string unit)
    {
        try
        {
            return await new Tool("journalctl", time).RunAsync(
                ["--unit", unit, "--lines", "8", "--output", "cat", "--quiet", "--no-pager"], CancellationToken.None);
        }
        catch (IOException)
        {
            return "";
        }
    }
}
